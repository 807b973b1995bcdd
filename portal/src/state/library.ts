// SPDX-License-Identifier: Apache-2.0
// Holds the state in memory, and keeps the stores up to date. What grants something counts only once it is stored. What
// ends or revokes something counts at once, and is written until the store takes it.

import { EventEmitter } from 'node:events'
import { NestriError } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import { produce } from 'immer'
import type { Backend, DocumentStore } from '../backend.ts'
import { decide } from '../core/decide.ts'
import { accountsDocument, EMPTY, parseDocument, sessionsDocument } from '../core/documents.ts'
import type { Play, State } from '../core/documents.ts'
import type { EndEvent, Facts, RoomReport, SessionEvent } from '../core/facts.ts'
import { CLOCK_SETTLES_MS, MIN_SLEEP_MS, MIN_STEP_BACK_MS, skipSleep, stepBack } from '../core/sleep.ts'
import { withLosses } from '../restore/losses.ts'
import { GameList } from './game-list.ts'
import { InputTimes } from './input-times.ts'
import { Presence } from './presence.ts'
import { StoredDocument } from './stored-document.ts'

/** A Secret or ConfigMap holds 1 MiB. The rest is for what cannot be refused: losses, and what `decide` adds. */
const MAX_DOCUMENT_BYTES = 1_000_000
/** Newcomers, testers, edits and favourites are refused earlier, so that those who have an account can still sign in. */
const MAX_BYTES_WITH_ADDITION = 900_000
/** A working store has a change before its caller is answered. One that hangs delays the answer only by this. */
const ANSWER_WITHIN_MS = 200
/** Bounds the memory while a store fails for days. */
const MAX_UNSAVED_CHANGES = 1_000
const PARTS = ['accounts', 'play'] as const

type Part = (typeof PARTS)[number]
/** It may run more than once, and must not return a part of the draft. */
export type Change<T> = (draft: State, facts: Facts) => T

interface Draft<T> {
  before: State
  after: State
  result: T
  events: SessionEvent[]
}

interface Events {
  change: [before: State]
  session: [SessionEvent]
  /** The store no longer has this session, so no later portal will end it again. */
  endStored: [EndEvent]
  /** A write in the background has failed. The next update tries again. */
  unsaved: [error: unknown]
}

export interface LibraryOptions {
  backend: Pick<Backend, 'games' | 'people' | 'sessions' | 'rooms' | 'capacity'>
  now: () => number
  random: Facts['random']
}

export class Library extends EventEmitter<Events> {
  readonly pages: Presence
  readonly passes: Presence
  /** The passes that get video, as far as `isVideoKnown`. */
  readonly videos: Presence
  isVideoKnown = false
  passesOnSocket: ReadonlySet<string> = new Set()
  readonly inputs: InputTimes
  /** Whether each room's game is paused, as far as its runner reports. */
  pauses: ReadonlyMap<string, boolean> = new Map()
  reports: ReadonlyMap<string, RoomReport> = new Map()
  readonly #options: LibraryOptions
  readonly #documents: Record<Part, StoredDocument<State[Part]>>
  /** Changes that the store lacks. They are applied again if somebody replaces the document meanwhile. */
  readonly #unsaved: Record<Part, Change<unknown>[]> = { accounts: [], play: [] }
  readonly #saving = new Map<Part, Promise<void>>()
  /** The rooms that the running `update` closes. */
  #withdrawing: Play['closing'] = []
  /** By room: the ends that wait for `endStored`. */
  readonly #ends = new Map<string, EndEvent>()
  #state = EMPTY
  #isLoaded = false
  #draftedAtMs: number
  #clockJumpedAtMs: number
  #last: Promise<unknown> = Promise.resolve()
  readonly #games = new GameList()

  /** The first `update` reads the documents. */
  constructor(options: LibraryOptions) {
    super()
    this.#options = options
    this.pages = new Presence(options.now)
    this.passes = new Presence(options.now)
    this.videos = new Presence(options.now)
    this.#draftedAtMs = this.#clockJumpedAtMs = options.now()
    this.inputs = new InputTimes(options.now)
    const { people, sessions } = options.backend
    this.#documents = {
      accounts: this.#open('accounts', people, (text) => parseDocument(accountsDocument, text, people.name)),
      play: this.#open('play', sessions, (text) => parseDocument(sessionsDocument, text, sessions.name)),
    }
  }

  /** A sentence for each store that fails. */
  get storageProblems(): string[] {
    return Object.values(this.#documents)
      .filter(({ failure }) => failure !== undefined)
      .map(({ name, failure }) => `${name} cannot be written: ${messageOf(failure)}.`)
  }

  /** The accounts that a restart may find. There are two after a write whose outcome is unknown. */
  get storedAccounts(): State['accounts'][] {
    return this.#documents.accounts.possibleValues as State['accounts'][]
  }

  /** Frozen. Parts that did not change keep their identity. */
  get state(): State {
    return this.#state
  }

  facts(report: Facts['report'] = () => undefined): Facts {
    const { backend, now, random } = this.#options
    const rooms = backend.rooms()
    const nowMs = now()
    return {
      nowMs,
      isClockSettled: !this.#hasJumped(nowMs) && nowMs - this.#clockJumpedAtMs >= CLOCK_SETTLES_MS,
      random,
      report,
      games: this.#games.of(backend.games(), this.#state.accounts),
      rooms,
      capacity: backend.capacity(),
      // This runs at each change, so it must not search a large collection.
      unattendedInstaller: backend
        .games()
        .slice(-1)
        .find(({ isUnattended }) => isUnattended),
      pageSeenMs: (person) => this.pages.seenMs(person),
      passSeenMs: (id) => this.passes.seenMs(id),
      isPassConnected: (id) => this.passes.isHere(id),
      hasVideo: (id) => (this.isVideoKnown ? this.videos.isHere(id) : undefined),
      isOnSocket: (id) => this.passesOnSocket.has(id),
      videoSeenMs: (id) => this.videos.seenMs(id),
      lastInputMs: (room) => this.inputs.lastMs(room),
      // A relay keeps the last stats of a runner that is gone.
      isPaused: (room) => 'isEvicted' in (rooms.get(room) ?? {}) || this.pauses.get(room),
      playerOf: (room, id) => this.reports.get(room)?.players.get(id),
      videoOf: (room) => this.reports.get(room) ?? {},
      isWithdrawing: (room) => this.#withdrawing.some((closing) => closing.room === room),
      isWishStored: (room) =>
        this.#documents.play.possibleValues.some((play) => (play as Play).sessions.some((wish) => wish.room === room)),
    }
  }

  /**
   * Stores a change, and then applies it with what follows from it. These changes run one at a time.
   * @throws {NestriError} what `change` throws, ERR_PORTAL_STORAGE or ERR_PORTAL_DOCUMENT
   */
  async update<T>(change: Change<T>): Promise<T> {
    const run = async (): Promise<T> => await this.#storeAndCommit(change).finally(() => (this.#withdrawing = []))
    const committed = this.#last.then(run, run)
    this.#last = committed
    const result = await committed
    await this.save(ANSWER_WITHIN_MS)
    return result
  }

  /**
   * Applies a change at once, also if a store fails or hangs.
   * @throws {NestriError} what `change` throws
   */
  async updateNow<T>(change: Change<T>): Promise<T> {
    if (!this.#isLoaded) await this.update(() => undefined)
    const draft = this.#draft(change)
    assertFits(draft, 'play')
    for (const part of changedParts(draft))
      this.#unsaved[part] = [...this.#unsaved[part], change].slice(-MAX_UNSAVED_CHANGES)
    this.#commit(draft.after, draft.events)
    await this.save(ANSWER_WITHIN_MS)
    return draft.result
  }

  /** Writes what the stores lack, and waits for that at most `withinMs`. Never rejects. */
  async save(withinMs: number): Promise<void> {
    const parts = PARTS.filter((part) => this.#isLoaded && !this.#documents[part].holds(this.#state[part]))
    for (const part of parts) if (!this.#saving.has(part)) this.#saving.set(part, this.#savePart(part))
    const late = Promise.withResolvers<void>()
    using _timer = setTimeout(late.resolve, withinMs)
    await Promise.race([Promise.all(this.#saving.values()), late.promise])
  }

  /**
   * Takes over documents that somebody else has written, such as a restored backup.
   * @throws {NestriError} ERR_PORTAL_DOCUMENT, ERR_PORTAL_STORAGE, or the store's error
   */
  async reload(): Promise<void> {
    for (const part of PARTS) await this.#documents[part].reload()
  }

  async #savePart(part: Part): Promise<void> {
    const document = this.#documents[part]
    const write = async (): Promise<void> => {
      const included = new Set(this.#unsaved[part])
      if (!document.holds(this.#state[part])) await document.write(this.#state[part])
      this.#unsaved[part] = this.#unsaved[part].filter((change) => !included.has(change))
      this.#emitStoredEnds()
    }
    try {
      while (!document.holds(this.#state[part])) await document.inTurn(write)
    } catch (error) {
      this.emit('unsaved', error)
    } finally {
      this.#saving.delete(part)
    }
  }

  async #storeAndCommit<T>(change: Change<T>): Promise<T> {
    if (!this.#isLoaded) {
      const { accounts, play } = this.#documents
      this.#state = { accounts: await accounts.read(), play: await play.read() } as State
      this.#isLoaded = true
      this.#draftedAtMs = this.#clockJumpedAtMs = this.#options.now()
    }
    for (;;) {
      const draft = this.#draft(change)
      for (const part of PARTS) assertFits(draft, part)
      this.#withdrawing = draft.after.play.closing
      // A change of the sessions touches the accounts only to count minutes, and these can follow later.
      const part = changedParts(draft).at(-1)
      if (part === undefined) this.#commit(draft.after, draft.events)
      else if (!(await this.#documents[part].inTurn(async () => await this.#tryStore(draft, part)))) continue
      return draft.result
    }
  }

  /** False = `updateNow` has overtaken the draft, and may have removed its author. */
  async #tryStore({ before, after, events }: Draft<unknown>, part: Part): Promise<boolean> {
    const isCurrent = (): boolean => this.#state.accounts === before.accounts && this.#state[part] === before[part]
    if (!isCurrent()) return false
    await this.#documents[part].write(after[part])
    if (!isCurrent()) return false
    this.#unsaved[part] = []
    // This write may have stored an end whose own write failed.
    this.#emitStoredEnds()
    this.#commit({ ...this.#state, accounts: after.accounts, [part]: after[part] }, events)
    return true
  }

  #draft<T>(change: Change<T>): Draft<T> {
    const events: SessionEvent[] = []
    const facts = this.facts((event) => events.push(event))
    // Before the change, which may be the first request after a sleep.
    this.#followClock(facts.nowMs)
    let result: T | undefined
    const changed = produce(this.#state, (draft) => void (result = change(draft, facts)))
    const accounts = withLosses(this.#state.accounts, changed.accounts, facts.nowMs)
    const after = produce(changed, (draft) => void (draft.accounts = accounts))
    return { before: this.#state, after, result: result as T, events }
  }

  #hasJumped(nowMs: number): boolean {
    return nowMs - this.#draftedAtMs > MIN_SLEEP_MS || this.#draftedAtMs - nowMs > MIN_STEP_BACK_MS
  }

  #followClock(nowMs: number): void {
    const beforeMs = this.#draftedAtMs
    if (this.#hasJumped(nowMs)) {
      this.#clockJumpedAtMs = nowMs
      this.#state = produce(this.#state, (draft) =>
        nowMs > beforeMs ? skipSleep(draft, beforeMs, nowMs) : stepBack(draft, beforeMs - nowMs),
      )
    }
    this.#draftedAtMs = nowMs
  }

  #commit(state: State, events: SessionEvent[], shown = this.#state): void {
    this.#state = state
    const decided = this.#draft(decide)
    this.#state = decided.after
    for (const event of [...events, ...decided.events]) {
      this.emit('session', event)
      if (event.type === 'end') this.#ends.set(event.usage.session, event)
      this.#emitStoredEnds()
    }
    if (this.#state !== shown) this.emit('change', shown)
  }

  #emitStoredEnds(): void {
    if (this.#ends.size === 0) return
    const stored = (this.#documents.play.possibleValues as Play[]).flatMap(({ sessions, queue }) => [
      ...sessions,
      ...queue,
    ])
    for (const [room, event] of this.#ends)
      if (!stored.some((session) => session.room === room) && this.#ends.delete(room)) this.emit('endStored', event)
  }

  #open(part: Part, store: DocumentStore, parse: (text: string) => State[Part]): StoredDocument<State[Part]> {
    return new StoredDocument({
      store,
      parse: (text) => {
        if (text === undefined && part === 'accounts' && this.#isLoaded) throw vanished(store)
        return text === undefined ? EMPTY[part] : parse(text)
      },
      onReplaced: (value) => this.#adopt(part, value),
    })
  }

  #adopt(part: Part, value: State[Part]): void {
    const shown = this.#state
    this.#state = { ...shown, [part]: value }
    for (const change of this.#unsaved[part]) {
      try {
        this.#state = { ...shown, [part]: this.#draft(change).after[part] }
      } catch (error) {
        // A refusal means that the new document lacks what the change was about.
        if (!(error instanceof NestriError)) throw error
      }
    }
    this.#commit(this.#state, [], shown)
  }
}

function changedParts({ before, after }: Draft<unknown>): Part[] {
  return PARTS.filter((part) => after[part] !== before[part])
}

function vanished({ name }: DocumentStore): NestriError {
  return new NestriError('ERR_PORTAL_DOCUMENT', { name, detail: 'it was deleted while the portal ran' })
}

function assertFits({ before, after }: Draft<unknown>, part: Part): void {
  const bytesOf = (state: State): number => Buffer.byteLength(JSON.stringify({ ...state[part], losses: undefined }))
  const entriesOf = ({ accounts: { people, edits = [], testLinks = [] } }: State): number =>
    people.reduce((sum, { favourites = [] }) => sum + 1 + favourites.length, edits.length) +
    testLinks.reduce((sum, { visitors }) => sum + 1 + visitors, 0)
  const hasAddition = part === 'accounts' && entriesOf(after) > entriesOf(before)
  const maxBytes = hasAddition ? MAX_BYTES_WITH_ADDITION : MAX_DOCUMENT_BYTES
  if (after[part] !== before[part] && bytesOf(after) > maxBytes && bytesOf(after) > bytesOf(before))
    throw new NestriError('ERR_LIBRARY_FULL', {
      limit: `${maxBytes / 1e6} MB for ${part === 'play' ? 'sessions' : 'people, devices and shared games'}`,
    })
}
