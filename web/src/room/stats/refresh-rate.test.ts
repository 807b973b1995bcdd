// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refreshPeriodMs } from './refresh-rate.ts'

test('the period is exact to 0.2 %, also if times are whole milliseconds and a frame is skipped', () => {
  for (const hz of [59.94, 60, 144]) {
    const times = Array.from({ length: 62 }, (_, i) => Math.floor((1_000 * i) / hz)).toSpliced(20, 1)
    assert.ok(Math.abs(((refreshPeriodMs(times) ?? 0) * hz) / 1_000 - 1) < 0.002, `${hz} Hz`)
  }
})

test('a clock that stands still gives no period', () => {
  assert.equal(refreshPeriodMs([5, 5, 5]), undefined)
})
