// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FreezeDetector, RESTART_AFTER_MS } from './freeze-detector.ts'

test('a picture counts as frozen after two seconds without a frame', () => {
  const detector = new FreezeDetector()
  assert.equal(detector.state(0), 'none')
  detector.frame(1_000)
  assert.equal(detector.state(2_900), 'moving')
  assert.equal(detector.state(3_100), 'frozen')
})

test('a new connection is asked for while frames are due, ever more slowly', () => {
  const detector = new FreezeDetector()
  const asked: number[] = []
  for (let nowMs = 0; nowMs <= 120_000; nowMs += 250) if (detector.shouldRestart(nowMs, true)) asked.push(nowMs)
  assert.deepEqual(asked, [5_000, 15_000, 35_000, 75_000, 115_000])
  assert.equal(RESTART_AFTER_MS.length, 4)
})

test('nothing is asked for while no frames are due, and a frame starts the patience anew', () => {
  const detector = new FreezeDetector()
  for (let nowMs = 0; nowMs <= 60_000; nowMs += 250) assert.equal(detector.shouldRestart(nowMs, false), false)
  detector.shouldRestart(61_000, true)
  detector.frame(65_500)
  assert.equal(detector.shouldRestart(66_500, true), false)
})

test('a hidden tab counts decoded frames instead of presented ones', () => {
  const detector = new FreezeDetector()
  detector.frame(0)
  detector.decoded(60, 1_000)
  detector.decoded(120, 2_000)
  assert.equal(detector.state(3_500), 'moving')
  detector.decoded(120, 5_000)
  assert.equal(detector.state(5_000), 'frozen')
})
