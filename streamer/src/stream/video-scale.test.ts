// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FULL_SIZE, nextScale, scaledSize } from './video-scale.ts'

/** The video's height after each second. */
function heights(bitratesKbps: number[], { heightPx = 1080, startKbps = 12_000 } = {}): number[] {
  const size = { widthPx: (heightPx * 16) / 9, heightPx }
  let scale = FULL_SIZE
  return bitratesKbps.map((bitrateKbps, second) => {
    scale = nextScale(scale, { size, framerateFps: 60, bitrateKbps, startKbps, nowMs: second * 1_000 })
    return scaledSize(size, scale).heightPx
  })
}

test('a low bitrate gives a smaller video after two seconds, and a high one the full size after four', () => {
  assert.deepEqual(
    heights([1_000, 1_000, 1_000, 9_000, 9_000, 9_000, 9_000, 9_000]),
    [1080, 1080, 540, 540, 540, 540, 540, 1080],
  )
})

test('a short dip changes nothing, and a bitrate that swings around a threshold changes the size once', () => {
  assert.deepEqual(new Set(heights([500, 500, 9_000, 500, 500, 9_000])), new Set([1080]))
  const swinging = Array.from({ length: 40 }, (_, second) => (second % 10 < 4 ? 2_900 : 3_700))
  assert.deepEqual(new Set(heights(swinging).slice(2)), new Set([810]))
})

test('a room with a low bitrate of its own keeps its size', () => {
  assert.equal(heights([1_400, 1_400, 1_400], { startKbps: 2_000 }).at(-1), 1080)
})

test('the video does not get smaller than 360 rows', () => {
  assert.equal(heights([100, 100, 100], { heightPx: 720 }).at(-1), 360)
  assert.equal(heights([100, 100, 100], { heightPx: 360 }).at(-1), 360)
})
