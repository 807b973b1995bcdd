// SPDX-License-Identifier: Apache-2.0
// The second rendition of a real runner, as the relay's worker receives it.

import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { getPriority } from 'node:os'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { openRealRunner } from './support/real-runner.ts'
import type { RealRunner, Received } from './support/real-runner.ts'

const VP8_START_CODE = Buffer.from([0x9d, 0x01, 0x2a])
const TICKS_PER_MS = 90
/** x265 lowers its own threads by another amount. */
const BACKGROUND_NICE = 3

async function until(what: string, condition: () => boolean): Promise<void> {
  await waitFor(condition, { what, deadlineMs: 15_000, everyMs: 5 })
}

async function moreFrames({ frames }: Received, count: number): Promise<void> {
  const wanted = frames.size + count
  await until(`${count} more frames`, () => frames.size >= wanted)
}

function hasBackgroundThread(runner: RealRunner): boolean {
  const pid = runner.encoderPid()
  return readdirSync(`/proc/${pid}/task`).some((thread) => {
    try {
      return getPriority(Number(thread)) === getPriority(pid) + BACKGROUND_NICE
    } catch {
      return false
    }
  })
}

function gapsMs({ frames }: Received): number[] {
  const all = [...frames]
  return all.slice(1).map((timestamp, index) => ((timestamp - (all[index] ?? 0)) >>> 0) / TICKS_PER_MS)
}

for (const [element, codec] of [
  ['nestrix264enc', 'h264'],
  ['x264enc', 'h264'],
  ['openh264enc', 'h264'],
  ['vp8enc', 'vp8'],
  ['x265enc', 'h265'],
] as const) {
  test(`${element} sends a second rendition only on request, with its own key frames and pauses`, async () => {
    await using runner = await openRealRunner({ VIDEO_ENCODER: element, VIDEO_CODEC: codec })
    const { first, second } = await runner.connect()
    assert.ok(second)
    assert.equal(second.packets.length, 0)
    const firstKeyFrames = first.keyFrames.size

    runner.send({ type: 'second-rendition', bitrateKbps: 600 })
    await moreFrames(second, 5)
    assert.deepEqual([...second.keyFrames], [...second.frames].slice(0, 1))
    assert.ok([...second.frames].filter((one) => first.frames.has(one)).length >= 3, 'both have the same timestamps')
    assert.ok(hasBackgroundThread(runner))
    await (await second.consume()).requestKeyFrame()
    await until('a key frame and a sender report', () => second.keyFrames.size > 1 && second.senderReports > 0)

    const ahead = first.frames.size - second.frames.size
    runner.send({ type: 'second-rendition', bitrateKbps: 600, pauseMs: 500 })
    await until('a pause of the second alone', () => first.frames.size - second.frames.size >= ahead + 2)

    runner.send({ type: 'second-rendition', bitrateKbps: 0 })
    await until('the end of its thread', () => !hasBackgroundThread(runner))
    await moreFrames(first, 2)
    const stoppedAt = second.frames.size
    runner.send({ type: 'second-rendition', bitrateKbps: 600 })
    await moreFrames(second, 3)
    assert.ok(second.keyFrames.has([...second.frames][stoppedAt] ?? 0))
    const offsets = second.packets.map(({ sequenceNumber }, index) => (sequenceNumber - index) & 0xffff)
    assert.equal(new Set(offsets).size, 1, 'sequence numbers go on')
    assert.equal(first.keyFrames.size, firstKeyFrames)
    assert.ok(runner.messages.every(({ type }) => type !== 'second-rendition'))
  })
}

test('on a still screen it starts at once at a size that fits, and a pin gives the full size', async (t) => {
  await using runner = await openRealRunner({
    NESTRI_CAPTURE: 'x11',
    NESTRI_LAUNCH_CMD: 'sleep 600',
    VIDEO_CODEC: 'vp8',
    RESOLUTION: '1280x720',
    FRAMERATE: '30',
  })
  const { first, second } = await runner.connect()
  assert.ok(second)
  const heights: number[] = []
  await second.consume((packet) => {
    const at = packet.indexOf(VP8_START_CODE)
    if (at >= 0) heights.push(packet.readUInt16LE(at + 5))
  })
  await until('two frames a second', () =>
    gapsMs(first)
      .slice(-2)
      .every((ms) => ms > 450),
  )
  const askedMs = performance.now()
  runner.send({ type: 'second-rendition', bitrateKbps: 200 })
  await until('a key frame', () => heights.length > 0)
  const tookMs = Math.round(performance.now() - askedMs)
  t.diagnostic(`the first key frame took ${tookMs} ms`)
  assert.ok(tookMs < 450, 'it does not wait for the next repetition')
  assert.equal(heights[0], 360)
  runner.send({ type: 'second-rendition', bitrateKbps: 200, pinned: true })
  await until('the full size', () => heights.at(-1) === 720)
})

test('a new connection begins without the second rendition, and can ask for it', async () => {
  await using runner = await openRealRunner()
  const readmit = (): void => runner.send({ type: 'admitted', room: 'demo', id: 'two' })
  const crash = (): void => void process.kill(runner.encoderPid(), 'SIGKILL')
  for (const reconnect of [undefined, readmit, crash]) {
    reconnect?.()
    const { second } = await runner.connect()
    assert.ok(second)
    await until('the end of the old one', () => !hasBackgroundThread(runner))
    assert.equal(second.packets.length, 0)
    runner.send({ type: 'second-rendition', bitrateKbps: 600 })
    await moreFrames(second, 3)
  }
})

test('a room that has switched it off offers none', async () => {
  await using runner = await openRealRunner({ NESTRI_SECOND_RENDITION: 'false' })
  assert.equal((await runner.connect()).second, undefined)
})
