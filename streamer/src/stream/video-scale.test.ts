// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FULL_SIZE, nextScale, scaledSize } from './video-scale.ts'

/** The video's height after each second. */
function heights(bitratesKbps: number[], { heightPx = 1080, startKbps = 12_000 } = {}): number[] {
  const size = { widthPx: (heightPx * 16) / 9, heightPx }
  let scale = FULL_SIZE
  return bitratesKbps.map((bitrateKbps, second) => {
    scale = nextScale(scale, {
      size,
      framerateFps: 60,
      bitrateKbps,
      startKbps,
      spentKbps: bitrateKbps,
      nowMs: second * 1_000,
    })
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

type Phase = [seconds: number, spentKbps: number | undefined]

/** Each change as `second:height`, for 720p60 whose target stays at 600 kbit/s. */
function changes(...phases: Phase[]): string[] {
  const size = { widthPx: 1280, heightPx: 720 }
  let scale = FULL_SIZE
  const spent = phases.flatMap(([seconds, kbps]) => Array.from({ length: seconds }, () => kbps))
  return spent.flatMap((spentKbps, second) => {
    const { step } = scale
    scale = nextScale(scale, {
      size,
      framerateFps: 60,
      bitrateKbps: 600,
      startKbps: 6_000,
      spentKbps,
      nowMs: second * 1_000,
    })
    return scale.step === step ? [] : [`${second}:${scaledSize(size, scale).heightPx}`]
  })
}

test('a calm scene gets its full size back at a low target, and keeps it while the encoder refines it', () => {
  assert.deepEqual(changes([8, 500], [3, 40], [12, 560], [60, 80]), ['2:360', '10:720'])
})

test('a scene that is calm during a dip keeps its size', () => {
  assert.deepEqual(changes([30, 100]), [])
})

test('neither skipped frames nor a scene that is cheap only when small count as calm', () => {
  assert.deepEqual(changes([30, undefined], [30, 200]), ['2:360'])
})

test('motion after a calm shrinks the video again, and quickly if it overruns the line', () => {
  assert.deepEqual(changes([10, 40], [30, 500]), ['25:360'])
  assert.deepEqual(changes([10, 40], [30, 900]), ['12:360'])
  assert.deepEqual(changes([10, 40], [30, undefined]), ['12:360'])
})

test('a game that alternates between motion and brief calms settles at the small size', () => {
  const rounds = Array.from({ length: 30 }, (): Phase[] => [
    [6, 900],
    [6, 40],
  ])
  assert.deepEqual(changes(...rounds.flat()), ['2:360', '8:720', '14:360', '22:720', '26:360'])
})
