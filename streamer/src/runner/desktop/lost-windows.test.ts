// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LostWindows } from './lost-windows.ts'

const game = { id: 1, role: 'main', isMinimized: false } as const

test('a window that the compositor does not show for 3 s is reported, at most three times', () => {
  const lost = new LostWindows()
  for (const nowMs of [0, 2_999]) assert.deepEqual(lost.find([game], [], nowMs), [])
  assert.equal(lost.isWaiting, true)
  assert.deepEqual(lost.find([game], [], 3_000), [1])
  lost.find([], [], 3_050)
  const later = [4_000, 7_000, 7_050, 10_000, 60_000].map((nowMs) => lost.find([game], [], nowMs))
  assert.deepEqual(later, [[], [1], [], [1], []])
  assert.equal(lost.isWaiting, false)
})

test('a window that was shown in between can be lost again', () => {
  const lost = new LostWindows()
  for (const startMs of [0, 10_000, 20_000, 30_000]) {
    assert.deepEqual(lost.find([game], [], startMs), [])
    assert.deepEqual(lost.find([game], [], startMs + 3_000), [1])
    lost.find([game], [1], startMs + 4_000)
  }
})

test('popups and windows that are late, minimized or closed are left alone', () => {
  const lost = new LostWindows()
  const windows = [game, { ...game, id: 2, role: 'popup' } as const, { ...game, id: 3, isMinimized: true }]
  lost.find([...windows, { ...game, id: 4 }], [], 0)
  assert.deepEqual(lost.find(windows, [1], 5_000), [])
  assert.equal(lost.isWaiting, false)
})
