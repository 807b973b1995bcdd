// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Activity } from './activity.ts'
import { nearest } from './nearest.ts'

test('the focus stays in its row sideways, and skips no row downwards', () => {
  const at = (left: number, top: number) => ({ box: { left, top, right: left + 100, bottom: top + 50 } })
  const [play, search, first, second] = [at(0, 0), at(900, 60), at(0, 120), at(110, 120)]
  const all = [play, search, first, second]
  assert.equal(nearest(play.box, 'down', all), search)
  assert.equal(nearest(search.box, 'down', all), second)
  assert.equal(nearest(second.box, 'left', all), first)
  assert.equal(nearest(second.box, 'right', all), undefined)
})

test("held keys, held buttons and a stick's drift are no activity", () => {
  const activity = new Activity(0)
  const pad = (x: number) => ({ type: 'pad', pad: 0, buttons: 1, sticks: [x, 0, 0, 0], triggers: [0, 0] }) as const
  activity.take(pad(0), 1)
  activity.take(pad(3_000), 2)
  activity.take({ type: 'held', codes: [30] }, 3)
  assert.equal(activity.atMs, 1)
  activity.take(pad(20_000), 4)
  assert.equal(activity.atMs, 4)
})
