// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NativeStats } from '../addon/addon.ts'
import { addSample, statsOf, openWindow } from './stream-stats.ts'

const SHARES = { clipboard: true, microphone: false }

function sample(changes: Partial<NativeStats> = {}): NativeStats {
  return {
    framesCaptured: 200,
    framesDirect: 0,
    isDirect: false,
    framesEncoded: 100,
    bytesEncoded: 1_000_000,
    encodeMsP50: 3,
    encodeMsP99: 5,
    captureToSendMsP50: 4,
    captureToSendMsP99: 7,
    drops: { capture: 1, queue: 2, encoder: 3, send: 4, network: 0 },
    keyFrames: { start: 1, join: 0, pli: 2, drop: 0, request: 0, unasked: 0 },
    largestFrameBytes: 0,
    choosesMoment: false,
    audioPackets: 50,
    inputEvents: 6,
    inputRejected: 0,
    gamepads: [],
    gamepadPlayers: [],
    ages: { captured: 1, encoded: 2, sent: 3 },
    second: { framesEncoded: 0, bytesEncoded: 0, framesMissed: 0, keyFrames: 0 },
    eventsDropped: 0,
    ...changes,
  }
}

test('rates are over the window, counters are those of its last sample', () => {
  const window = [sample({ framesEncoded: 130 }), sample({ framesEncoded: 160, bytesEncoded: 1_750_000 })].reduce(
    addSample,
    openWindow(1_000, sample()),
  )
  const stats = statsOf(window, { nowMs: 2_000, targetBitrateKbps: 6000, shares: SHARES })
  assert.equal(stats.framesPerSecond, 60)
  assert.equal(stats.bitrateKbps, 6000)
  assert.equal(stats.targetBitrateKbps, 6000)
  assert.equal(stats.framesEncoded, 160)
  assert.deepEqual(stats.keyFrames, sample().keyFrames)
})

test('gamepads are reported with the field names of the relay protocol', () => {
  const window = addSample(
    openWindow(1_000, sample()),
    sample({
      gamepads: [
        { gamepad: 1, readers: 2, unreadBy: '' },
        { gamepad: 2, readers: 0, unreadBy: 'anna' },
      ],
    }),
  )
  const stats = statsOf(window, { nowMs: 2_000, targetBitrateKbps: 6000, shares: SHARES })
  assert.deepEqual(stats.pads, [
    { pad: 1, readers: 2 },
    { pad: 2, readers: 0, unreadBy: 'anna' },
  ])
})

test('percentiles of the samples become one, and samples without frames do not count', () => {
  const none = sample({ encodeMsP50: 0, encodeMsP99: 0, captureToSendMsP50: 0, captureToSendMsP99: 0 })
  const window = [
    none,
    sample({ encodeMsP50: 2, encodeMsP99: 4 }),
    sample({ encodeMsP50: 6, encodeMsP99: 9 }),
    sample(),
  ].reduce(addSample, openWindow(0, sample()))
  const stats = statsOf(window, { nowMs: 1_000, targetBitrateKbps: 1, shares: SHARES })
  assert.equal(stats.encodeMsP50, 3)
  assert.equal(stats.encodeMsP99, 9)
})

test('a window without samples is all zeros', () => {
  const stats = statsOf(openWindow(0, sample()), { nowMs: 0, targetBitrateKbps: 5, shares: SHARES })
  assert.equal(stats.framesPerSecond, 0)
  assert.equal(stats.encodeMsP99, 0)
})
