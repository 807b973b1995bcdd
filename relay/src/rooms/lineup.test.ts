// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SEAT_GRACE_MS } from '@nestri/protocol'
import type { SeatTraits } from '@nestri/protocol'
import { SeededRandom } from '../../test/mesh/random.ts'
import { Lineup } from './lineup.ts'
import type { SeatClaim } from './seats.ts'

const OWNER = { owner: true }
const SCREEN = { owner: true, screenOnly: true }
const PHONE = { inputOnly: true }

function join(lineup: Lineup, id: string, traits: SeatTraits = {}, claim?: SeatClaim): void {
  lineup.join({ id, takesSeat: true, traits }, claim)
}

function open(count: number | undefined, people: Record<string, SeatTraits>): Lineup {
  const lineup = new Lineup([], 0)
  if (count !== undefined) lineup.resize(count)
  for (const [id, traits] of Object.entries(people)) join(lineup, id, traits)
  return lineup
}

function players({ status }: Lineup): Record<string, number | undefined> {
  return Object.fromEntries(status.flatMap(({ holder, player }) => (holder === null ? [] : [[holder, player]])))
}

function withKeys({ status }: Lineup): unknown[] {
  return status.filter(({ keys }) => keys).map(({ holder }) => holder)
}

test('the owner is player 1 with the keyboard, whoever connects first', () => {
  const lineup = open(3, { bob: {}, eve: {}, ada: OWNER })
  assert.deepEqual([players(lineup), withKeys(lineup)], [{ ada: 0, eve: 1, bob: 2 }, ['ada']])
})

test('an owner who has handed the seat over does not take it back by a reload', () => {
  const lineup = open(1, { ada: OWNER, bob: { player: 1 } })
  lineup.act('bob', { type: 'seat-ask', seat: 0 }, 0)
  lineup.act('ada', { type: 'seat-grant', seat: 0, to: 'bob' }, 0)
  lineup.leave('ada', 'closed', 0)
  join(lineup, 'ada', OWNER)
  assert.deepEqual(players(lineup), { bob: 0 })
})

test('an owner who has passed the gamepad takes it back, and a friend who has passed it can only ask', () => {
  const lineup = open(1, { ada: OWNER, bob: { borrowsKeys: true }, eve: { borrowsKeys: true } })
  lineup.act('ada', { type: 'seat-grant', seat: 0, to: 'bob' }, 0)
  lineup.act('bob', { type: 'seat-grant', seat: 0, to: 'eve' }, 0)
  lineup.act('bob', { type: 'seat-ask', seat: 0 }, 0)
  assert.deepEqual(players(lineup), { eve: 0 })
  lineup.act('ada', { type: 'seat-ask', seat: 0 }, 0)
  assert.deepEqual([players(lineup), withKeys(lineup), lineup.seats.waiting], [{ ada: 0 }, ['ada'], ['eve', 'bob']])
})

test('an owner takes the gamepad and the keys back from a friend who had asked for them', () => {
  const lineup = open(1, { ada: OWNER, bob: { borrowsKeys: true } })
  lineup.act('bob', { type: 'seat-ask', seat: 0 }, 0)
  lineup.act('ada', { type: 'seat-grant', seat: 0, to: 'bob', lent: true }, 0)
  assert.deepEqual(withKeys(lineup), ['bob'])
  lineup.act('ada', { type: 'seat-ask', seat: 0 }, 0)
  assert.deepEqual([players(lineup), withKeys(lineup), lineup.seats.waiting], [{ ada: 0 }, ['ada'], ['bob']])
})

test('an owner who watches takes a free seat, and displaces a friend only if there is none', () => {
  const lineup = open(2, { ada: OWNER, bob: {}, eve: {} })
  lineup.act('ada', { type: 'seat-release', seat: 0 }, 0)
  lineup.leave('bob', 'closed', 0)
  lineup.act('ada', { type: 'seat-ask', seat: 1 }, 0)
  assert.deepEqual(players(lineup), { eve: 0, ada: 1 })
  join(lineup, 'kim')
  lineup.act('ada', { type: 'seat-release', seat: 1 }, 0)
  lineup.act('ada', { type: 'seat-ask', seat: 0 }, 0)
  assert.deepEqual([players(lineup), lineup.seats.waiting], [{ ada: 0, kim: 1 }, ['eve']])
})

test('only the owner swaps players, and keeps the keyboard', () => {
  const lineup = open(3, { ada: OWNER, bob: {} })
  assert.throws(() => lineup.act('bob', { type: 'seat-swap', seat: 1, player: 0 }, 0), { code: 'ERR_SEAT' })
  assert.throws(() => lineup.act('ada', { type: 'seat-swap', seat: 2, player: 0 }, 0), { code: 'ERR_SEAT' })
  lineup.act('ada', { type: 'seat-swap', seat: 1, player: 0 }, 0)
  assert.deepEqual([players(lineup), withKeys(lineup)], [{ ada: 1, bob: 0 }, ['ada']])
})

test('a phone has no keyboard, neither by being first nor on loan', () => {
  const lineup = open(2, { one: PHONE, bob: {} })
  assert.deepEqual(withKeys(lineup), ['bob'])
  assert.throws(() => lineup.act('bob', { type: 'seat-lend', seat: 0, lent: true }, 0), { code: 'ERR_SEAT' })
})

test("a screen uses none of the game's seats, and nobody gets its own", () => {
  const lineup = open(2, { one: PHONE, two: PHONE, three: PHONE, tv: SCREEN })
  assert.throws(() => lineup.act('tv', { type: 'seat-release', seat: 0 }, 0), { code: 'ERR_SEAT' })
  lineup.leave('tv', 'closed', 0)
  lineup.expire(2 * SEAT_GRACE_MS)
  assert.deepEqual(players(lineup), { tv: undefined, one: 0, two: 1 })
})

test('phones move up when the owner becomes the screen, and back', () => {
  const lineup = open(2, { tv: OWNER, one: PHONE, two: PHONE })
  lineup.leave('tv', 'closed', 0)
  join(lineup, 'tv', SCREEN)
  assert.deepEqual(players(lineup), { tv: undefined, one: 0, two: 1 })
  lineup.leave('tv', 'closed', 0)
  join(lineup, 'tv', OWNER)
  assert.deepEqual(players(lineup), { tv: 0, one: 1 })
})

test('phones that have followed from another game also move up and back, in their order', () => {
  const lineup = open(4, { two: { ...PHONE, player: 2 }, tv: { ...OWNER, player: 0 }, one: { ...PHONE, player: 1 } })
  join(lineup, 'tv', SCREEN)
  lineup.leave('two', 'closed', 0)
  join(lineup, 'two', { ...PHONE, player: 2 })
  assert.deepEqual(players(lineup), { tv: undefined, one: 0, two: 1 })
  join(lineup, 'tv', OWNER)
  assert.deepEqual(players(lineup), { tv: 0, one: 1, two: 2 })
})

test('in a full game the last player makes room for the screen, and a swap outlasts that', () => {
  const lineup = open(2, { tv: SCREEN, one: PHONE, two: PHONE, three: PHONE })
  lineup.act('tv', { type: 'seat-swap', seat: 2, player: 0 }, 0)
  lineup.leave('tv', 'closed', 0)
  join(lineup, 'tv', OWNER)
  assert.deepEqual(players(lineup), { tv: 0, two: 1 })
  lineup.leave('tv', 'closed', 0)
  join(lineup, 'tv', SCREEN)
  assert.deepEqual(players(lineup), { tv: undefined, two: 0, one: 1 })
})

test('a group keeps its order in the next game, as far as that has seats', () => {
  const people = { two: { ...PHONE, player: 1 }, tv: SCREEN, one: { ...PHONE, player: 0 } }
  const [duel, solo] = [open(undefined, people), open(undefined, people)]
  duel.resize(2)
  solo.resize(1)
  assert.deepEqual(players(duel), { tv: undefined, one: 0, two: 1 })
  assert.deepEqual(players(solo), { tv: undefined, two: 0 })
})

test('a later seat leaves a second gamepad its number', () => {
  const lineup = open(2, { ada: OWNER })
  lineup.setGamepads([0, 1].map((index) => ({ viewer: 'ada', index, player: index })))
  join(lineup, 'bob')
  assert.deepEqual(players(lineup), { ada: 0, bob: 2 })
  lineup.leave('ada', 'closed', 0)
  lineup.setGamepads([])
  join(lineup, 'ada', OWNER)
  assert.deepEqual(players(lineup), { ada: 0, bob: 1 }, "a reload keeps the owner's number, and the friend moves down")
})

test('the gamepad of a game for one goes round among those who wait', () => {
  const lineup = open(1, { ada: OWNER, bob: {}, eve: PHONE })
  assert.throws(() => lineup.act('bob', { type: 'seat-grant', seat: 0, to: 'eve' }, 0), { code: 'ERR_SEAT' })
  for (const [from, to] of [
    ['ada', 'bob'],
    ['bob', 'eve'],
    ['eve', 'ada'],
  ] as const) {
    assert.equal(lineup.seats.waiting[0], to)
    lineup.act(from, { type: 'seat-grant', seat: 0, to }, 0)
    assert.deepEqual(players(lineup), { [to]: 0 })
  }
})

test('no player is free while somebody waits, and no two people share one, whoever plugs, unplugs, joins, leaves or swaps', () => {
  let waits = 0
  for (let seed = 1; seed <= 300; seed++) {
    const random = new SeededRandom(seed)
    const count = random.pick([1, 2, 2, 3, 4])
    const lineup = open(count, { ada: OWNER })
    const here = new Set(['ada'])
    /** The runner's rule: a further gamepad has a number that no seat has. */
    let further: { viewer: string; player: number }[] = []
    const freeNumber = () =>
      [0, 1, 2, 3, 4, 5, 6, 7].find(
        (one) => !Object.values(players(lineup)).includes(one) && !further.some(({ player }) => player === one),
      ) ?? 8
    for (let step = 0; step < 60; step++) {
      const [viewer, seat] = [random.pick(['b', 'c', 'd', 'e']), random.pick(lineup.status)]
      const events = {
        plug: () =>
          seat.holder !== null && further.length < 3 && further.push({ viewer: seat.holder, player: freeNumber() }),
        unplug: () => (further = further.filter(() => random.chance(0.5))),
        join: () => here.add(viewer) && join(lineup, viewer, viewer < 'd' ? {} : PHONE),
        leave: () => here.delete(viewer) && lineup.leave(viewer, random.pick(['closed', 'lost']), 0),
        swap: () =>
          seat.holder !== null && lineup.act('ada', { type: 'seat-swap', seat: seat.seat, player: step % count }, 0),
      }
      events[random.pick(['plug', 'unplug', 'join', 'join', 'leave', 'swap'] as const)]()
      lineup.expire(SEAT_GRACE_MS)
      further = further.filter((pad) => pad.viewer in players(lineup))
      for (const pad of further) if (Object.values(players(lineup)).includes(pad.player)) pad.player = freeNumber()
      const firsts = Object.entries(players(lineup)).map(([id, player = 0]) => ({ viewer: id, player }))
      lineup.setGamepads([...firsts, ...further].map((pad, index) => ({ ...pad, index })))
      const taken = [...Object.values(players(lineup)), ...further.map(({ player }) => player)]
      assert.equal(new Set(taken).size, taken.length, `seed ${seed}, step ${step}`)
      if ([...here].every((id) => (players(lineup)[id] ?? count) < count)) continue
      waits++
      for (let player = 0; player < count; player++) assert.ok(taken.includes(player), `seed ${seed}, step ${step}`)
    }
  }
  assert.ok(waits > 1_000)
})

/** Four players, with or without a screen. `expected` changes only by a swap. */
class Party {
  readonly people: Record<string, SeatTraits>
  readonly expected: Record<string, number | undefined>
  lineup: Lineup
  readonly #random: SeededRandom

  constructor(random: SeededRandom) {
    this.#random = random
    this.people = { ada: OWNER, b: {}, c: PHONE, d: PHONE, ...(random.chance(0.5) && { ada: SCREEN, e: {} }) }
    this.lineup = open(4, Object.fromEntries(this.#shuffled(Object.entries(this.people))))
    this.expected = players(this.lineup)
  }

  swap(): void {
    const playing = this.lineup.status.filter(({ player }) => player !== undefined)
    const [one, other] = [this.#random.pick(playing), this.#random.pick(playing)]
    this.lineup.act('ada', { type: 'seat-swap', seat: one.seat, player: other.player ?? 0 }, 0)
    Object.assign(this.expected, { [`${one.holder}`]: other.player, [`${other.holder}`]: one.player })
  }

  /** Some reload, lose their connection or change devices, all at once. */
  reconnect(): void {
    const some = Object.keys(this.people).filter(() => this.#random.chance(0.5))
    for (const id of some) if (this.#random.chance(0.7)) this.lineup.leave(id, this.#random.pick(['closed', 'lost']), 0)
    for (const id of this.#shuffled(some)) join(this.lineup, id, this.people[id])
  }

  stayAway(): void {
    const id = this.#random.pick(Object.keys(this.people))
    this.lineup.leave(id, this.#random.pick(['closed', 'lost']), 0)
    this.lineup.expire(SEAT_GRACE_MS)
    join(this.lineup, id, this.people[id])
  }

  /** A restart or a move: the runner and the viewers arrive in any order. */
  changeRelay(): void {
    const { status } = this.lineup
    const next = new Lineup(this.#random.chance(0.5) ? status : [], 0)
    const arrivals = status.map(
      ({ holder, seat, player }) =>
        () =>
          join(next, `${holder}`, this.people[`${holder}`], { seat, player, fromEarlierLife: true }),
    )
    for (const arrive of this.#shuffled([...arrivals, () => next.resize(4)])) arrive()
    this.lineup = next
  }

  #shuffled<T>(items: T[]): T[] {
    return items
      .map((item) => ({ item, at: this.#random.next() }))
      .toSorted((a, b) => a.at - b.at)
      .map(({ item }) => item)
  }
}

test('four seats keep their players through any sequence of events', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new SeededRandom(seed)
    const party = new Party(random)
    assert.deepEqual(new Set([...Object.values(party.expected), undefined]), new Set([0, 1, 2, 3, undefined]))
    for (let step = 0; step < 40; step++) {
      const event = random.pick(['swap', 'reconnect', 'stayAway', 'changeRelay'] as const)
      party[event]()
      const at = { seed, step, event }
      assert.deepEqual([at, players(party.lineup), withKeys(party.lineup)], [at, party.expected, ['ada']])
    }
  }
})
