// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { game, World } from '../../test/world.ts'
import type { Session, Visitor } from './documents.ts'
import { mustWait, wantedPlayer } from './group.ts'
import { personOf } from './people.ts'
import { play } from './sessions.ts'
import { sessionView } from './views.ts'
import { isOwnerHere } from './visitors.ts'

const phone = (id: string): Visitor => ({ id, role: 'player', phone: { hash: id.repeat(43), isOwn: false } })
const FRIEND: Visitor = { id: 'bo', person: 'bo', role: 'player' }
const current = (world: World) => world.state.play.sessions[0] as Session

/** Ada plays in the library's only place. */
async function withGroup(visitors: Visitor[], isScreenOnly = false): Promise<World> {
  const world = await World.with('Ada', 'Bo', 'Cy')
  world.games = [game('kart', { seats: 4 }), game('duel', { seats: 2, hasRestrictedPod: true })]
  await world.press('ada')
  await world.settle()
  await world.library.update(({ accounts, play: { sessions } }) => {
    accounts.limits.sessions = 1
    Object.assign(sessions[0] ?? {}, { visitors, screen: { device: 'tv', isOnly: isScreenOnly } })
  })
  return world
}

/** The relay reports these passes as players 1, 2 and so on, and nobody else. */
async function seat(world: World, ...ids: string[]): Promise<void> {
  world.library.passes.set(ids)
  world.library.reports = new Map([[current(world).room, { players: new Map(ids.map((id, at) => [id, at])) }]])
  await world.tick()
}

/** Returns the numbers that the owner and the visitors ask for. */
async function changeGame(world: World): Promise<(number | undefined)[]> {
  const request = { game: 'duel', replace: true, keepGroup: true, codecs: ['h264', 'vp8'] }
  await world.library.update((state, facts) => play(state, personOf(state.accounts, 'ada'), request, facts))
  await world.settle()
  await world.settle()
  const session = current(world)
  return [session, ...session.visitors].map((member) => wantedPlayer(session, member, world.library.facts()))
}

function secondsLeft(world: World): number | undefined {
  const { ending } = sessionView(world.state, current(world), world.library.facts())
  return ending && (ending.atUnixMs - world.nowMs) / 1_000
}

test('a library that stays open keeps its owner present for ten minutes after they leave the game', async () => {
  const world = await withGroup([FRIEND])
  world.library.pages.set(['ada'])
  await seat(world, 'bo', current(world).pass)
  await world.run(15 * 60)
  await seat(world, 'bo')
  await world.run(9 * 60)
  assert.equal(isOwnerHere(current(world), world.library.facts()), true)
  await world.run(60)
  assert.equal(isOwnerHere(current(world), world.library.facts()), false)
})

test('a friend who was refused is listed only while they watch', async () => {
  const world = await withGroup([{ id: 'bo', person: 'bo', role: 'spectator', request: 'declined' }])
  const listed = () => sessionView(world.state, current(world), world.library.facts()).visitors.length
  assert.equal(listed(), 0)
  await seat(world, 'bo')
  assert.equal(listed(), 1)
})

test("a swap outlasts the owner's seat and a restart", async () => {
  const world = await withGroup([FRIEND])
  await seat(world, 'bo', current(world).pass)
  await seat(world, 'bo')
  world.restart()
  assert.deepEqual(await changeGame(world), [1, 0])
})

test('a screen takes no number, and the phone that a smaller game has no seat for lets the others go first', async () => {
  const world = await withGroup(['a', 'b', 'c'].map(phone), true)
  const waiting = () =>
    current(world)
      .visitors.filter((one) => mustWait(current(world), one, world.library.facts()))
      .map(({ id }) => id)
  await seat(world, 'c', 'a', 'b')
  assert.deepEqual(await changeGame(world), [undefined, 1, undefined, 0])
  assert.deepEqual(waiting(), ['b'])
  await seat(world, 'c', 'a')
  assert.deepEqual(waiting(), [])
  await seat(world, 'c')
  await world.tick(30)
  assert.deepEqual(waiting(), [])
})

test('the group follows although the last room ends before the change of game is confirmed', async () => {
  const world = await withGroup([FRIEND])
  world.beforeWrite = () => {
    world.beforeWrite = () => undefined
    world.rooms.set(current(world).room, { step: 'ended', reason: 'quit' })
    void world.tick(60)
  }
  assert.deepEqual(await changeGame(world), [0, 1])
})

test('a phone that has gone home is not player 1 of the next game', async () => {
  const world = await withGroup(['a', 'b'].map(phone), true)
  await seat(world, 'a', 'b')
  world.library.passes.set(['b'])
  await world.tick(300)
  assert.deepEqual(await changeGame(world), [undefined, 1, 0])
})

test('a phone that stands in while the owner chooses the next game overtakes nobody', async () => {
  const world = await withGroup(['a', 'b'].map(phone))
  await seat(world, current(world).pass, 'a')
  await seat(world, 'b', 'a')
  assert.deepEqual(await changeGame(world), [0, 1, undefined])
})

test("the owner's phone keeps its number while it chooses the next game", async () => {
  const own = { ...phone('o'), phone: { hash: 'o'.repeat(43), isOwn: true } }
  const world = await withGroup([own, phone('a'), phone('b')], true)
  await seat(world, 'o', 'a')
  await seat(world, 'b', 'a')
  assert.deepEqual(await changeGame(world), [undefined, 0, 1, undefined])
})

test('a phone that stood in during a reload overtakes nobody', async () => {
  const world = await withGroup(['a', 'b', 'c'].map(phone), true)
  for (const first of ['a', 'c', 'a']) await seat(world, first, 'b')
  assert.deepEqual(await changeGame(world), [undefined, 0, 1, undefined])
})

test('a phone that has left and was replaced goes behind those that are there', async () => {
  const world = await withGroup(['a', 'b', 'c'].map(phone), true)
  await seat(world, 'a')
  await seat(world, 'b')
  world.library.passes.set(['b', 'c'])
  assert.deepEqual(await changeGame(world), [undefined, undefined, 0, 1])
})

test('a friend lacks the codec only if the room cannot change it, or has not changed it for her', async () => {
  const world = await withGroup([{ ...FRIEND, codecs: ['vp8', 'av1'] }])
  const lacks = (codec: string, otherCodecs: string[], isHere: boolean): boolean => {
    world.library.passes.set(isHere ? [FRIEND.id] : [])
    world.library.reports = new Map([[current(world).room, { players: new Map(), codec, otherCodecs }]])
    return sessionView(world.library.state, current(world), world.library.facts()).visitors[0]?.lacksCodec === true
  }
  assert.deepEqual([lacks('h264', [], false), lacks('h264', ['h265'], false)], [true, true])
  assert.deepEqual([lacks('h264', ['vp8'], false), lacks('h264', ['vp8'], true)], [false, true])
  assert.equal(lacks('vp8', ['h264'], true), false)
})

test('the next game gets a codec that the friends decode too', async () => {
  const world = await withGroup([{ ...FRIEND, codecs: ['vp8', 'av1'] }])
  await changeGame(world)
  assert.deepEqual(world.wishes[0]?.codecs, ['vp8'])
})

test('a friend plays on without the owner, and gets a countdown of two minutes once somebody waits', async () => {
  const world = await withGroup([FRIEND])
  await seat(world, 'bo')
  await world.tick(900)
  assert.equal(secondsLeft(world), undefined)
  await world.press('cy')
  assert.equal(secondsLeft(world), 120)
  await world.tick(119)
  assert.equal(secondsLeft(world), 1)
  await world.tick(1)
  assert.partialDeepStrictEqual(world.state.play.ended, [{ person: 'ada', reason: 'idle' }])
})

test('a spectator, and a phone whose screen is off, get a countdown and keep no session', async () => {
  const world = await withGroup([phone('a'), { id: 'link', role: 'spectator', hash: 'h'.repeat(43) }])
  world.library.pages.set([])
  world.library.passes.set(['a', 'link'])
  await world.tick(200)
  assert.equal(secondsLeft(world), 100)
  await world.tick(100)
  assert.deepEqual(world.wishes, [])
})
