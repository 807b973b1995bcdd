// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EstimateController } from './estimate-controller.ts'

/** 6 Mbit/s are sent throughout. From 5 s on, each receiver report tells of half of it as lost. */
function cutsOf(isFollowed: boolean) {
  const controller = new EstimateController(6_000, 0)
  const load = { sentKbps: 6_000, minKbps: 500, maxKbps: 6_000, isFollowed }
  return Array.from({ length: 15 }, (_, second) => {
    const counters = {
      packetsSent: 625 * second,
      bytesSent: 750_000 * second,
      packetsLost: 312 * Math.max(0, second - 5),
    }
    const stats = { estimateKbps: undefined, rttMs: 0, recentLossFraction: 0, ...counters }
    return controller.measure(stats, load, second * 1_000) ?? []
  }).flat()
}

test('loss in receiver reports cuts the target to what gets through, and wants a key frame', () => {
  const cuts = cutsOf(true)
  assert.ok(cuts.every(({ reason, isSustained, wantsKeyFrame }) => reason === 'loss' && isSustained && wantsKeyFrame))
  assert.ok((cuts.at(-1)?.targetKbps ?? Infinity) < 3_000, JSON.stringify(cuts))
})

test('cuts that no encoder follows do not add up', () => {
  const targets = cutsOf(false).map(({ targetKbps }) => targetKbps)
  assert.ok(targets.length > 2 && targets.every((kbps) => kbps >= 3_000 && kbps < 6_000), String(targets))
})
