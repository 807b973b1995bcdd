// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { World } from '../../test/world.ts'

/** The minute in which a connected owner's session ends, within an hour. `counts` gives each relay's report. */
async function endMinute(counts: (minute: number) => number[]): Promise<number | undefined> {
  const world = await World.with('Ada')
  await world.press('ada')
  await world.settle()
  const room = world.wishes[0]?.room ?? ''
  for (let minute = 0; minute < 60; minute++, world.nowMs += 60_000) {
    world.library.inputs.set(counts(minute).map((count) => ({ room, count })))
    await world.tick()
    if (world.wishes.length > 0) continue
    assert.equal(world.state.play.ended[0]?.reason, 'untouched')
    return minute
  }
  return undefined
}

test('a session ends 23 minutes after its last input, although its client stays connected', async () => {
  assert.equal(await endMinute(() => [0]), 23)
  assert.equal(await endMinute((minute) => [Math.min(minute, 10), 3]), 33)
})

test('a session goes on while it gets input, or nothing reports on it', async () => {
  assert.equal(await endMinute((minute) => [Math.floor(minute / 22)]), undefined)
  assert.equal(await endMinute(() => []), undefined)
})

test('the time starts again after a gap in the reports, or a restart of the runner', async () => {
  assert.equal(await endMinute((minute) => (minute > 5 && minute < 30 ? [] : [7])), 53)
  assert.equal(await endMinute((minute) => [minute < 10 ? 500 : 0]), 33)
})
