// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { game, World } from '../../test/world.ts'
import { editPerson, personOf } from './people.ts'
import { sessionView } from './views.ts'

/** Ada has 30 minutes, has played 10, and her game has just paused. */
async function paused(limits: object = { minutesPerDay: 30 }) {
  const world = await World.with('Ada', 'Ben', 'Cy')
  await world.library.updateNow(({ accounts }) => editPerson(accounts, { person: 'ada', limits }))
  await world.press('ada')
  await world.settle()
  const room = world.wishes[0]?.room ?? ''
  world.library.inputs.set([{ room, count: 1 }])
  await world.run(600)
  const report = async (isPaused: boolean | undefined, isConnected = false) => {
    world.library.passes.set(world.wishes.flatMap((one) => (isConnected || one.room !== room ? one.pass : [])))
    world.library.pauses = new Map(isPaused === undefined ? [] : [[room, isPaused]])
    await world.tick()
  }
  await report(true)
  const endAfter = async (seconds: number) => {
    await world.run(seconds)
    return world.state.play.ended.find(({ person }) => person === 'ada')?.reason
  }
  return { world, report, endAfter }
}

test('a paused session waits an hour, costs no minutes and causes no writes, also for a hidden page', async () => {
  for (const isConnected of [false, true]) {
    const { world, report, endAfter } = await paused()
    await report(true, isConnected)
    const stored = { ...world.texts }
    assert.equal(await endAfter(3_599), undefined)
    assert.deepEqual(world.texts, stored)
    assert.equal(world.wishes[0]?.seconds, 1_800 + 3_600)
    assert.equal(await endAfter(1), 'idle')
    assert.equal(personOf(world.state.accounts, 'ada').played?.ms, 600_000)
  }
})

test('after a pause, both limits leave what they left before, and the missing input does not count', async () => {
  for (const limits of [{ minutesPerDay: 30 }, { minutesPerSession: 30 }]) {
    const { world, report, endAfter } = await paused(limits)
    await world.tick(3_000)
    await report(false, true)
    assert.equal(world.wishes[0]?.seconds, 1_800 + 3_000)
    assert.deepEqual([await endAfter(1_199), await endAfter(1)], [undefined, 'time'])
  }
})

test('a paused session gives its place to somebody who waits', async () => {
  const { world, report, endAfter } = await paused()
  await world.press('ben')
  await world.settle()
  await report(true, true)
  assert.equal(await endAfter(600), undefined)
  await world.press('cy')
  assert.equal(await endAfter(0), 'idle')
})

test('a paused session yields to one that lacks the CPU that it holds, and no page sees the shortage', async () => {
  const { world, endAfter } = await paused()
  await world.press('ben')
  await world.settle()
  const [ada = '', ben = ''] = world.wishes.map(({ room }) => room)
  const waits = (cpu: number) =>
    world.rooms.set(ben, { step: 'node', shortages: [{ lacks: { cpu }, holders: { [ada]: { cpu: 500 } } }] })
  world.library.passes.set([world.wishes[1]?.pass ?? ''])
  waits(600)
  assert.equal(await endAfter(600), undefined)
  waits(500)
  const waiting = world.state.play.sessions[1] ?? assert.fail()
  assert.doesNotMatch(JSON.stringify(sessionView(world.state, waiting, world.library.facts())), /holders/)
  assert.equal(await endAfter(1), 'idle')
})

test("a game's own time replaces the hour", async () => {
  const { world, endAfter } = await paused()
  world.games = [game('kart', { pauseSeconds: 60 })]
  assert.deepEqual([await endAfter(59), await endAfter(1)], [undefined, 'idle'])
})

test('a pause outlasts restarts of relay and portal', async () => {
  const { world, report, endAfter } = await paused()
  await world.tick(1_800)
  await report(undefined)
  world.restart()
  assert.equal(await endAfter(600), undefined)
  await report(true)
  assert.deepEqual([await endAfter(1_199), await endAfter(1)], [undefined, 'idle'])
})

test('a friend who continues the game without its owner gets the usual five minutes', async () => {
  const { world, report, endAfter } = await paused()
  await world.tick(1_800)
  await report(false)
  assert.deepEqual([await endAfter(299), await endAfter(1)], [undefined, 'idle'])
})

test('a game that was evicted while paused stays paused, whatever its runner reported last', async () => {
  const { world, report, endAfter } = await paused()
  for (const room of world.rooms.keys()) world.rooms.set(room, { step: 'ready', isEvicted: true })
  await report(false)
  assert.deepEqual([await endAfter(3_599), await endAfter(1)], [undefined, 'idle'])
  assert.equal(personOf(world.state.accounts, 'ada').played?.ms, 600_000)
})
