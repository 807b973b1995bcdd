// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { World } from '../../test/world.ts'
import { editPerson, personOf } from './people.ts'

const HOURS_ASLEEP_MS = 3 * 3_600_000

/** Ada has played for five minutes, and her friend has played along. */
async function playing(limits: object) {
  const world = await World.with('Ada', 'Ben')
  await world.press('ada')
  await world.settle()
  await world.library.updateNow(({ accounts, play }) => {
    editPerson(accounts, { person: 'ada', limits })
    Object.assign(play.sessions[0] ?? {}, { isOpen: true, visitors: [{ id: 'visit', person: 'ben', role: 'player' }] })
  })
  world.library.passes.set([...world.wishes.map(({ pass }) => pass), 'visit'])
  await world.tick()
  await world.run(300)
  const minutes = () => ['ada', 'ben'].map((one) => (personOf(world.state.accounts, one).played?.ms ?? 0) / 60_000)
  return { world, minutes }
}

test('hours in which the machine slept cost no minutes of the day or of the session', async () => {
  for (const limits of [{ minutesPerDay: 20 }, { minutesPerSession: 20 }]) {
    const { world, minutes } = await playing(limits)
    world.nowMs += HOURS_ASLEEP_MS
    await world.run(0)
    await world.run(14 * 60)
    assert.deepEqual([minutes(), world.wishes.length], [[19, 19], 1])
    await world.run(60)
    assert.equal(world.state.play.ended[0]?.reason, 'time')
  }
})

test('Play works if it is the first thing that happens after the sleep', async () => {
  const { world, minutes } = await playing({ minutesPerDay: 120 })
  world.nowMs += HOURS_ASLEEP_MS
  await world.press('ada', 'store', true)
  assert.deepEqual(minutes(), [5, 5])
})
