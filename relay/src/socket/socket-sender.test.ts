// SPDX-License-Identifier: Apache-2.0
// The sender and the relay's congestion controller on a simulated TCP connection, whose queue has no limit.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodeSocketMessage } from '@nestri/protocol'
import { ReportController } from '../lines/report-controller.ts'
import { SocketSender } from './socket-sender.ts'

interface Scene {
  seconds: number
  lineKbps: (ms: number) => number
  roundTripMs?: (ms: number) => number
  /** Whether the encoder follows this viewer, as it follows the first seat. */
  isFollowed: boolean
}

/** Streams 60 frames a second, at up to 6 Mbit/s. A key frame is five times as large as others. */
function simulate({ seconds, lineKbps, roundTripMs = () => 30, isFollowed }: Scene) {
  const controller = new ReportController(6_000)
  const queue: { bits: number; bytes: Uint8Array; sentMs: number }[] = []
  const marks: { dueMs: number; sentAtMs: number }[] = []
  const frames: { sentMs: number; lateMs: number }[] = []
  const keyRequests: number[] = []
  let [nowMs, pausedUntilMs, isKeyDue, mostQueuedBytes] = [0, 0, true, 0]
  const sendBinary = (bytes: Uint8Array) => void queue.push({ bits: 8 * bytes.length, bytes, sentMs: nowMs })
  const requestKeyFrame = () => {
    isKeyDue = true
    keyRequests.push(nowMs)
  }
  const sender = new SocketSender({ sendBinary }, requestKeyFrame, () => nowMs)
  sender.isSeated = isFollowed
  const carry = () => {
    for (let bits = lineKbps(nowMs), [head] = queue; head !== undefined && bits > 0; [head] = queue) {
      ;[head.bits, bits] = [head.bits - bits, bits - head.bits]
      if (head.bits > 0) break
      queue.shift()
      const message = decodeSocketMessage(head.bytes)
      if (message?.type === 'mark') marks.push({ dueMs: nowMs + roundTripMs(nowMs), sentAtMs: message.sentAtMs })
      else frames.push({ sentMs: head.sentMs, lateMs: nowMs - head.sentMs })
    }
  }
  const returnMarks = (kbps: number) => {
    while ((marks[0]?.dueMs ?? Infinity) <= nowMs) {
      const report = sender.onMark(marks.shift()?.sentAtMs ?? NaN)
      const decision =
        report && controller.measure(report, { sentKbps: kbps, minKbps: 500, maxKbps: 6_000, isFollowed }, nowMs)
      if (isFollowed && decision !== undefined) pausedUntilMs = Math.max(pausedUntilMs, nowMs + decision.pauseMs)
    }
  }
  for (; nowMs < seconds * 1_000; nowMs++) {
    const kbps = isFollowed ? controller.targetKbps : 6_000
    if ((nowMs % 50) % 17 === 0 && nowMs >= pausedUntilMs) {
      const kind = isKeyDue ? 'key' : 'delta'
      isKeyDue = false
      sender.send({ kind, bytes: new Uint8Array(((kbps * 125) / 60) * (kind === 'key' ? 5 : 1)), followsLoss: false })
    }
    mostQueuedBytes = Math.max(
      mostQueuedBytes,
      queue.reduce((sum, { bits }) => sum + bits / 8, 0),
    )
    carry()
    returnMarks(kbps)
  }
  const since = (ms: number) => frames.filter(({ sentMs }) => sentMs >= ms)
  return { since, keyRequests, mostQueuedBytes, targetKbps: controller.targetKbps }
}

test('a clean connection carries every frame at the full bitrate, whatever its round trip', () => {
  for (const ms of [1, 30, 400]) {
    const run = simulate({ seconds: 10, lineKbps: () => 50_000, roundTripMs: () => ms, isFollowed: true })
    assert.deepEqual([run.since(0).length, run.keyRequests, run.targetKbps], [600, [], 6_000])
  }
})

test('after a fall to 1.5 Mbit/s, a player soon has timely video that uses the connection', () => {
  const run = simulate({ seconds: 30, lineKbps: (ms) => (ms < 5_000 ? 50_000 : 1_500), isFollowed: true })
  const frames = run.since(7_000)
  assert.ok(Math.max(...frames.map(({ lateMs }) => lateMs)) < 150)
  assert.ok(frames.length > 23 * 55, `${frames.length} frames`)
  assert.ok(run.targetKbps > 1_000 && run.keyRequests.length <= 1)
})

test('a spectator whose connection stays too thin asks for key frames ever more rarely', () => {
  const run = simulate({ seconds: 60, lineKbps: () => 1_500, isFollowed: false })
  assert.ok(run.keyRequests.length <= 10, run.keyRequests.join())
  assert.ok(run.mostQueuedBytes < 600_000)
})

test('a connection that stalls is sent a quarter of a second, and asks for one key frame afterwards', () => {
  const run = simulate({ seconds: 20, lineKbps: (ms) => (ms > 5_000 && ms < 15_000 ? 0 : 50_000), isFollowed: false })
  assert.ok(run.mostQueuedBytes < 250_000)
  assert.equal(run.keyRequests.length, 1)
  assert.equal(run.since(16_000).length, 4 * 60)
})

test('a route that becomes much longer costs one skip', () => {
  const roundTripMs = (ms: number) => (ms < 5_000 ? 30 : 500)
  const run = simulate({ seconds: 20, lineKbps: () => 50_000, roundTripMs, isFollowed: false })
  assert.deepEqual([run.keyRequests.length, run.since(8_000).length], [1, 12 * 60])
})
