// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Site } from '../../test/site.ts'
import { World } from '../../test/world.ts'
import type { Session, Visitor } from './documents.ts'
import { editPerson, personOf } from './people.ts'
import { admittedIds } from './visitors.ts'

/** Ada plays, and a child with 3 minutes a day is admitted with the id `visit`. */
async function withVisitor(role: Visitor['role']): Promise<World> {
  const world = await World.with('Ada', 'Kid')
  await world.press('ada')
  await world.settle()
  await world.library.updateNow(({ accounts, play }) => {
    editPerson(accounts, { person: 'kid', limits: { minutesPerDay: 3 } })
    Object.assign(play.sessions[0] ?? {}, { isOpen: true, visitors: [{ id: 'visit', person: 'kid', role }] })
  })
  return world
}

/** Lets time pass with the owners and these visitors connected, and returns the child's counted seconds. */
async function stay(world: World, seconds: number, ...visitors: string[]): Promise<number> {
  world.library.passes.set([...world.wishes.map(({ pass }) => pass), ...visitors])
  await world.tick()
  await world.run(seconds)
  return (personOf(world.state.accounts, 'kid').played?.ms ?? 0) / 1_000
}

test("playing along counts while connected, and the player's pass ends with the minutes", async () => {
  const world = await withVisitor('player')
  const isAdmitted = (): boolean => admittedIds(world.state.accounts, world.wishes[0] as Session).has('visit')
  await stay(world, 20, 'visit')
  assert.equal(await stay(world, 600), 20)
  await stay(world, 159, 'visit')
  assert.equal(isAdmitted(), true)
  await world.tick(1)
  assert.deepEqual([isAdmitted(), world.wishes[0]?.visitors[0]?.role], [false, 'spectator'])
  await assert.rejects(world.press('kid'), { code: 'ERR_NO_MINUTES' })
})

test('watching is free, and two sessions at once count once', async () => {
  assert.equal(await stay(await withVisitor('spectator'), 120, 'visit'), 0)
  const world = await withVisitor('player')
  await world.press('kid')
  await world.settle()
  assert.equal(await stay(world, 120, 'visit'), 120)
})

test('hours in which the portal was down count as two minutes at most', async () => {
  const world = await withVisitor('player')
  await stay(world, 0, 'visit')
  world.nowMs += 5 * 3_600_000
  world.restart()
  assert.equal(await stay(world, 0), 120)
})

test('without minutes, a friend can neither ask nor use an earlier yes', async () => {
  await using site = await Site.open()
  const [ada, kid] = [await site.invite('Ada'), await site.invite('Kid')]
  await site.host.send('edit-person', { person: 'kid', limits: { minutesPerDay: 1 } })
  for (const player of [ada, kid]) await player.send('play', { game: 'kart' })
  site.world.operate()
  await kid.send('ask', { owner: 'ada' })
  await ada.send('answer', { id: site.world.wishes[0]?.visitors[0]?.id ?? '', yes: true })
  assert.equal((await kid.send('pass', { owner: 'ada' })).role, 'player')
  site.world.nowMs += 60_000
  await kid.send('end', {})
  assert.equal(await kid.attempt('pass', { owner: 'ada' }), 'ERR_NO_SESSION')
  assert.equal(await kid.attempt('ask', { owner: 'ada' }), 'ERR_NO_MINUTES')
})
