// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { game, GAMES, World } from '../../test/world.ts'
import { editPerson } from './people.ts'
import { endSession } from './sessions.ts'

const HOUR_SECONDS = 3_600
const installer = (isUnattended: boolean) => game('install-1', { onlyFor: 'host', isUnattended, home: { of: 'none' } })
const gamesOf = ({ wishes }: World): string[] => wishes.map((wish) => wish.game)

async function leave(world: World): Promise<void> {
  await world.library.update((state, facts) => {
    for (const session of state.play.sessions) endSession(state, session, { reason: 'left' }, facts)
  })
  world.operate()
  await world.tick()
}

test('an installer goes on for four hours without its host, despite a time limit and a waiting friend', async () => {
  const world = await World.with('Ada', 'Ben')
  world.games = [...GAMES, installer(false)]
  await world.library.updateNow(({ accounts }) =>
    editPerson(accounts, { person: 'host', limits: { minutesPerSession: 30 } }),
  )
  for (const [person, id] of [
    ['host', 'install-1'],
    ['ada', 'kart'],
    ['ben', 'kart'],
  ] as const)
    await world.press(person, id)
  await world.settle()
  world.library.passes.set(world.wishes.slice(1).map(({ pass }) => pass))
  world.library.pages.set(['ada', 'ben'])
  await world.run(4 * HOUR_SECONDS - 1)
  assert.partialDeepStrictEqual(world.wishes[0], { game: 'install-1', seconds: 0 })
  await world.run(1)
  assert.equal(world.state.play.ended.find(({ person }) => person === 'host')?.reason, 'idle')
})

test("an unattended installer starts by itself after the host's game, and only once", async () => {
  const world = await World.with()
  await world.press('host')
  world.games = [...GAMES, installer(true)]
  await world.settle()
  assert.deepEqual(gamesOf(world), ['kart'])
  await leave(world)
  assert.deepEqual(gamesOf(world), ['install-1'])
  await leave(world)
  assert.deepEqual([gamesOf(world), world.state.play.queue], [[], []])
})
