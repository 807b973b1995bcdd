// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DECODER_NAMES } from '@nestri/protocol'
import { depacketize, MAX_UNITS } from './depacketize.ts'
import { FrameAssembler, LOSS_AFTER_MS, MAX_PACKETS } from './frame-assembler.ts'

const packetOf = (sequence: number, timestamp: number, isLast: boolean) => {
  return { sequence: sequence & 0xffff, timestamp, isLast, capturedAtMs: 0, payload: Buffer.alloc(0) }
}
/** For each frame, the delay of each packet in ms. */
const framesOf = (delay: fc.Arbitrary<number>) =>
  fc.array(fc.array(delay, { minLength: 1, maxLength: 5 }), { minLength: 1, maxLength: 80, size: 'max' })

/** Sends a frame every 16 ms, across the wrap of the sequence numbers, between a first frame and a late one. */
function assemble(delays: number[][]) {
  let sequence = 65_500
  const sent = [[0], ...delays].flatMap((packets, frame) =>
    packets.map((delayMs, i) => ({
      atMs: 16 * frame + delayMs,
      ...packetOf(sequence++, frame, i === packets.length - 1),
    })),
  )
  const late = [1, 2, 3].map((i) => ({ atMs: 10_000 * i, ...packetOf(sequence++, delays.length + i, true) }))
  const assembler = new FrameAssembler()
  const arrivals = [...sent.filter(({ atMs }) => atMs < Infinity).toSorted((a, b) => a.atMs - b.atMs), ...late]
  return arrivals.flatMap((packet) => [...assembler.add(packet, packet.atMs), ...assembler.add(packet, packet.atMs)])
}

test('late and repeated packets lose no frame', async () => {
  const property = fc.property(framesOf(fc.nat(LOSS_AFTER_MS - 1)), (delays) => {
    const lengths = assemble(delays).map(({ packets, followsLoss }) => (followsLoss ? -1 : packets.length))
    assert.deepEqual(lengths, [1, ...delays.map(({ length }) => length), 1, 1, 1])
  })
  await fc.assert(property, { seed: 1 })
})

test('after a loss, every frame is whole, says that it follows a loss, and the stream goes on', async () => {
  const delay = fc.oneof({ arbitrary: fc.nat(20), weight: 20 }, fc.nat(1_000), fc.constant(Infinity))
  const property = fc.property(framesOf(delay), (delays) => {
    let previous = -1
    for (const { packets, followsLoss } of assemble(delays)) {
      const frame = packets[0]?.timestamp ?? NaN
      const expected = Array.from({ length: delays[frame - 1]?.length ?? 1 }, () => frame)
      assert.deepEqual(
        packets.map(({ timestamp }) => timestamp),
        expected,
      )
      assert.ok(frame > previous)
      assert.equal(followsLoss, frame !== previous + 1)
      previous = frame
    }
    assert.equal(previous, delays.length + 3)
  })
  await fc.assert(property, { seed: 1 })
})

test('a frame without an end is dropped at the limit', () => {
  const assembler = new FrameAssembler()
  for (let i = 0; i <= MAX_PACKETS; i++) assert.deepEqual(assembler.add(packetOf(i, 0, i === MAX_PACKETS), 0), [])
  assert.equal(assembler.add(packetOf(MAX_PACKETS + 1, 1, true), 0)[0]?.followsLoss, true)
})

test('a frame of countless tiny units is refused', () => {
  const units = (header: number, unit: number[]) => [
    Buffer.from([header, ...Array.from({ length: MAX_UNITS + 1 }, () => unit).flat()]),
  ]
  assert.throws(() => depacketize('h264', units(24, [0, 1, 1])), /too many units/)
  assert.throws(() => depacketize('av1', units(0, [1, 0x30])), /too many units/)
})

test('malformed payloads throw a RangeError or give a frame of about their size', async () => {
  const payloads = fc.array(fc.uint8Array({ maxLength: 24 }).map((bytes) => Buffer.from(bytes)))
  const property = fc.property(fc.constantFrom(...DECODER_NAMES), payloads, (decoder, all) => {
    try {
      assert.ok(depacketize(decoder, all).data.length <= 2 + 5 * Buffer.concat(all).length)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 3_000 })
})
