// SPDX-License-Identifier: Apache-2.0
// Random presses, limits, closings, failed writes, crashes and restarts. The model knows only what an outsider could see: the stored
// documents, the rooms and the clock.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NestriError } from '@nestri/protocol'
import * as fc from 'fast-check'
import { GAMES, World } from '../../test/world.ts'
import type { Accounts, Play } from '../core/documents.ts'
import { addPlayer, editPerson, removePerson } from '../core/people.ts'
import { endSession, sessionOf } from '../core/sessions.ts'

const NAMES = ['Ada', 'ada', 'Ada Steam', 'ada--steam', 'Ada 2', '李']
const ACTIONS = [
  'press',
  'press',
  'press',
  'twice',
  'end',
  'wait',
  'wait',
  'wait',
  'operate',
  'settle',
  'settle',
  'leave',
  'crash',
  'fault',
  'fail',
  'delete',
  'limits',
  'invite',
  'rename',
  'remove',
  'close',
  'open',
  'open',
  'open',
] as const
type Step = [action: (typeof ACTIONS)[number], a: number, b: number]

function pick<T>(list: readonly T[], n: number): T {
  return list[n % list.length] as T
}

class Model {
  readonly world: World
  /** Each account has a group of its own, which tells it from a later one with the same handle. */
  #accounts = 0
  readonly #homeOwners = new Map<string, string | undefined>()
  readonly #roomOwners = new Map<string, string>()
  readonly #playedMs = new Map<string, number>()
  readonly #roomMs = new Map<string, number>()
  /** Every session that the store has listed, with its owner. */
  readonly #listed = new Map<string, string>()
  #closedAtMs: number | undefined
  #queue: string[] = []
  #places = 0
  #wasFailing = false

  constructor(world: World) {
    this.world = world
  }

  get #stored(): Accounts {
    return JSON.parse(this.world.texts.people ?? '') as Accounts
  }

  async run([action, a, b]: Step): Promise<void> {
    const { world } = this
    const update = world.library.update.bind(world.library)
    const updateNow = world.library.updateNow.bind(world.library)
    const person = pick(this.#stored.people, a).handle
    const room = pick([...world.rooms.keys()], a)
    const limits = { sessions: a % 5, minutesPerSession: pick([0, 1, 2], b), minutesPerDay: pick([0, 2, 3, 1], b) }
    const actions: Record<Step[0], () => unknown> = {
      press: async () => await this.#press(person, b),
      twice: async () => await Promise.allSettled([world.press(person), world.press(person, pick(GAMES, b).id)]),
      end: async () =>
        await updateNow((state, facts) => {
          const session = sessionOf(state.play, person)
          if (session !== undefined) endSession(state, session, { reason: 'left' }, facts)
        }),
      wait: async () => await this.#wait(a % 60),
      operate: () => world.operate('game'),
      settle: async () => await world.settle(),
      leave: () => (b % 2 === 0 ? world.library.pages : world.library.passes).set([]),
      crash: () => this.#crash(),
      fault: () => (world.faults = [a, b].map((n) => pick(['none', 'lost', 'unconfirmed'] as const, n))),
      fail: () => room && world.rooms.set(room, { step: 'ended', reason: 'failed' }),
      delete: () => world.rooms.delete(room),
      limits: async () => await update(({ accounts }) => void Object.assign(accounts.limits, limits)),
      invite: async () =>
        await update(
          ({ accounts }) => void addPlayer(accounts, { name: pick(NAMES, b), groups: [`${this.#accounts++}`] }),
        ),
      rename: async () => await update(({ accounts }) => editPerson(accounts, { person, name: pick(NAMES, b) })),
      remove: async () => await updateNow(({ accounts }) => removePerson(accounts, person)),
      close: async () => await this.#setClosed(world.nowMs + pick([0, 30, 100], b) * 1_000),
      open: async () => await this.#setClosed(undefined),
    }
    try {
      await actions[action]()
    } catch (error) {
      if (!(error instanceof NestriError) || error.code === 'ERR_PORTAL_DOCUMENT') throw error
    }
    this.#check()
  }

  async #press(person: string, b: number): Promise<void> {
    const sessionId = (): string | undefined => sessionOf(this.world.state.play, person)?.room
    await this.world.tick()
    const before = sessionId()
    try {
      await this.world.press(person, pick(GAMES, b).id, b % 2 === 0)
    } finally {
      if (this.#closedAtMs !== undefined) assert.equal(sessionId(), before, 'Play has changed a closed library')
    }
  }

  /** It must count at once, also while writes fail. */
  async #setClosed(endsAt: number | undefined): Promise<void> {
    await this.world.library.updateNow(({ accounts }) => {
      if (endsAt === undefined) delete accounts.closed
      else accounts.closed = { message: 'Back soon', endsAt }
    })
    this.#closedAtMs = endsAt
  }

  /** The sessions that the store lists now. */
  get #open(): Map<string, string> {
    const { sessions = [], queue = [] } = JSON.parse(this.world.texts.sessions ?? '{}') as Partial<Play>
    return new Map([...sessions, ...queue].map(({ room, person }) => [room, person]))
  }

  /** Each session that the store has listed and lists no more has one record, and no session has two. */
  checkRecords(): void {
    const [open, { records, library }] = [this.#open, this.world]
    const logged = records.map(({ usage }) => usage.session)
    assertUnique(logged, 'a session has two records')
    for (const { person, usage } of records) {
      assert.equal(person, this.#listed.get(usage.session) ?? person)
      assert.ok(!open.has(usage.session), 'a session has a record before its end')
      assert.ok(usage.minutes + 0.06 >= (this.#roomMs.get(usage.session) ?? 0) / 60_000, 'a record lacks minutes')
    }
    // While writes fail, the store may list a Play that was refused, or have an end that it has not confirmed.
    if (library.storageProblems.length > 0) return
    for (const [room, person] of open) this.#listed.set(room, person)
    for (const room of this.#listed.keys())
      assert.ok(open.has(room) || logged.includes(room), 'a session has no record')
  }

  /** Sessions end without waiting for the accounts, so a crash while writes fail forgets the minutes that were not stored. */
  #crash(): void {
    if (this.world.library.storageProblems.length > 0)
      for (const { handle, played } of this.#stored.people)
        this.#playedMs.set(handle, Math.min(this.#playedMs.get(handle) ?? 0, played?.ms ?? 0))
    if (this.world.library.storageProblems.length > 0) {
      this.#closedAtMs = this.#stored.closed?.endsAt
      // The crash also takes the record of an end that the store has, but has not confirmed.
      for (const room of this.#listed.keys()) if (!this.#open.has(room)) this.#listed.delete(room)
    }
    this.world.restart()
  }

  async #wait(seconds: number): Promise<void> {
    const { world } = this
    await this.#tickUntilStored(0)
    for (const { person, room } of world.wishes.filter((wish) => world.rooms.get(wish.room)?.step === 'ready')) {
      this.#playedMs.set(person, (this.#playedMs.get(person) ?? 0) + seconds * 1_000)
      this.#roomMs.set(room, (this.#roomMs.get(room) ?? 0) + seconds * 1_000)
    }
    await this.#tickUntilStored(seconds)
    const { minutesPerDay, minutesPerSession } = this.#stored.limits
    if (world.nowMs >= (this.#closedAtMs ?? Infinity))
      assert.deepEqual(world.wishes, [], 'a game outlasts the countdown')
    if (this.#closedAtMs !== undefined) assert.deepEqual(world.state.play.queue, [], 'a closed library has a queue')
    for (const { person, room } of world.wishes) {
      assert.ok((this.#playedMs.get(person) ?? 0) < (minutesPerDay || Infinity) * 60_000, 'minutes per day')
      assert.ok((this.#roomMs.get(room) ?? 0) < (minutesPerSession || Infinity) * 60_000, 'minutes per session')
    }
  }

  async #tickUntilStored(seconds: number): Promise<void> {
    this.world.nowMs += seconds * 1_000
    do {
      await this.world.tick()
      this.#check()
    } while (this.world.library.storageProblems.length > 0)
  }

  #check(): void {
    this.checkRecords()
    const { wishes, rooms, texts } = this.world
    const { queue = [] } = JSON.parse(texts.sessions ?? '{}') as Partial<Play>
    const { people, limits } = this.#stored
    // While writes fail, a start may be stored late, and the stored limit may be one that was refused.
    const isFailing = this.world.library.storageProblems.length > 0
    this.#places = Math.max(isFailing || this.#wasFailing ? this.#places : 0, Math.min(3, limits.sessions || 2))
    this.#wasFailing = isFailing
    const alive = new Set([...wishes.map(({ room }) => room), ...rooms.keys()])
    for (const { room, person, home, game } of wishes.filter((wish) => !this.#roomOwners.has(wish.room))) {
      const account = people.find(({ handle }) => handle === person)?.groups[0]
      assert.ok(alive.size <= this.#places, 'a session started without a free place')
      assert.ok(game !== 'horror' || person === 'host', 'a hidden game started')
      if (home !== '' && this.#homeOwners.has(home))
        assert.equal(this.#homeOwners.get(home), account, `home ${home} changed its owner`)
      this.#homeOwners.set(home, account)
      this.#roomOwners.set(room, person)
    }
    assertUnique(
      [...wishes, ...queue].map(({ person }) => person),
      'a person has two sessions',
    )
    assertUnique(
      [...alive].map((room) => this.#roomOwners.get(room)),
      'a person has two rooms',
    )
    assert.ok(wishes.filter(({ game }) => game === 'own').length <= 1, "two sessions use the host's home")
    const now = queue.map(({ room }) => room)
    const stayed = this.#queue.filter((room) => now.includes(room))
    assert.deepEqual(now.slice(0, stayed.length), stayed, 'the queue changed its order')
    // A refused change may have reached the store, and is taken back by the next write.
    this.#queue = isFailing ? [] : now
  }
}

function assertUnique(list: unknown[], message: string): void {
  assert.equal(new Set(list).size, list.length, message)
}

test('nobody has two sessions, no limit is exceeded, no room is left over, no home changes its owner, a closed library starts nothing, and each end has one record', async () => {
  const steps = fc.array(fc.noBias(fc.tuple(fc.constantFrom(...ACTIONS), fc.nat(599), fc.nat(599))), {
    maxLength: 150,
    size: 'max',
  })
  const property = fc.property(steps, async (sequence) => {
    const world = await World.with()
    const model = new Model(world)
    for (const name of [0, 1, 2]) await model.run(['invite', 0, name])
    for (const step of sequence) await model.run(step)
    world.faults = []
    await model.run(['crash', 0, 0])
    for (const seconds of [301, 301, 0]) await world.tick(seconds).then(() => world.operate())
    const { sessions, queue, closing } = world.state.play
    assert.deepEqual([...world.rooms, ...sessions, ...queue, ...closing], [])
    model.checkRecords()
  })
  // A later press stores an end whose own write was lost.
  const lostEnd: Step[] = [
    ['press', 195, 0],
    ['operate', 0, 0],
    ['press', 0, 0],
    ['fault', 0, 1],
    ['invite', 0, 0],
    ['end', 363, 0],
    ['twice', 16, 0],
  ]
  const numRuns = process.env['NESTRI_TEST_LONG'] === '1' ? 10_000 : 300
  await fc.assert(property, { seed: 1, numRuns, examples: [[lostEnd]] })
})
