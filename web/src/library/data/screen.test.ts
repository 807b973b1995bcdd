// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refreshRateOf, screenOf } from './screen.ts'

function frameTimesMs(rateHz: number): number[] {
  return Array.from({ length: 32 }, (_, frame) => Math.floor(500 + (frame * 1_000) / rateHz))
}

test('reports device pixels, with the longer side as the width', () => {
  const phone = { widthPixels: 2532, heightPixels: 1170, framerate: 120 }
  assert.deepEqual(screenOf({ width: 390, height: 844 }, 3, 120), phone)
  assert.deepEqual(screenOf({ width: 1536, height: 864 }, 1.25, undefined), { widthPixels: 1920, heightPixels: 1080 })
  assert.equal(screenOf({ width: 0, height: 0 }, 1, 60), undefined)
})

test('finds the refresh rate from times that are rounded to milliseconds', () => {
  for (const rateHz of [30, 60, 75, 90, 120, 144, 165, 240]) assert.equal(refreshRateOf(frameTimesMs(rateHz)), rateHz)
  assert.equal(refreshRateOf(frameTimesMs(59.94)), 60)
  assert.equal(refreshRateOf(frameTimesMs(360)), 240)
})

test('ignores the frames that a busy page misses', () => {
  assert.equal(refreshRateOf(frameTimesMs(144).filter((_, frame) => frame > 16 || frame % 3 === 0)), 144)
})
