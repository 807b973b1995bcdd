// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Progress, RESTART_AFTER_MS } from './freeze-detector.ts'

test('a picture counts as frozen after two seconds without a frame', () => {
  const progress = new Progress()
  assert.equal(progress.picture(0), 'none')
  progress.frame(1_000)
  assert.equal(progress.picture(2_900), 'moving')
  assert.equal(progress.picture(3_100), 'frozen')
})

test('a new connection is asked for while frames are due, ever more slowly', () => {
  const progress = new Progress()
  const asked: number[] = []
  for (let nowMs = 0; nowMs <= 120_000; nowMs += 250) if (progress.shouldRestart(nowMs, true)) asked.push(nowMs)
  assert.deepEqual(asked, [5_000, 15_000, 35_000, 75_000, 115_000])
  assert.equal(RESTART_AFTER_MS.length, 4)
})

test('nothing is asked for while no frames are due, and a frame starts the patience anew', () => {
  const progress = new Progress()
  for (let nowMs = 0; nowMs <= 60_000; nowMs += 250) assert.equal(progress.shouldRestart(nowMs, false), false)
  progress.shouldRestart(61_000, true)
  progress.frame(65_500)
  assert.equal(progress.shouldRestart(66_500, true), false)
})

test('a hidden tab counts decoded frames instead of presented ones', () => {
  const progress = new Progress()
  progress.frame(0)
  progress.decoded(60, 1_000)
  progress.decoded(120, 2_000)
  assert.equal(progress.picture(3_500), 'moving')
  progress.decoded(120, 5_000)
  assert.equal(progress.picture(5_000), 'frozen')
})
