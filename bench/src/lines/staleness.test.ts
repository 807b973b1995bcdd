// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stalenessOf } from './staleness.ts'

test('a frozen frame is stale from 100 ms on, and a late one from the start', () => {
  const frames = [
    { atMs: 0, lateMs: 0 },
    { atMs: 300, lateMs: 250 },
    { atMs: 400, lateMs: 0 },
  ]
  assert.deepEqual(stalenessOf(frames, 0, 500), { stalePercent: 60, oldestMs: 350, freshAfterMs: 400 })
})

test('a window without a new frame is stale', () => {
  assert.deepEqual(stalenessOf([{ atMs: -200, lateMs: 0 }], 0, 1_000), {
    stalePercent: 100,
    oldestMs: 1_200,
    freshAfterMs: 1_000,
  })
})
