// SPDX-License-Identifier: Apache-2.0
// Holds the state. Changes run one at a time, and count only once they are stored.

import { EventEmitter } from 'node:events'
import { NestriError } from '@nestri/protocol'
import { MAX_GAMES } from '@nestri/protocol/library'
import { produce } from 'immer'
import type { Backend, DocumentStore, Game } from '../backend.ts'
import { decide } from '../core/decide.ts'
import { accountsDocument, EMPTY, parseDocument, sessionsDocument } from '../core/documents.ts'
import type { State } from '../core/documents.ts'
import type { Facts, SessionEvent } from '../core/facts.ts'
import { Presence } from './presence.ts'

/** A Secret or ConfigMap holds 1 MiB. The rest is for what `decide` adds, which cannot be refused. */
const MAX_DOCUMENT_BYTES = 1_000_000

export interface LibraryOptions {
  backend: Pick<Backend, 'games' | 'people' | 'sessions' | 'rooms' | 'capacity'>
  now: () => number
  random: Facts['random']
}

export class Library extends EventEmitter<{ change: [before: State]; session: [SessionEvent] }> {
  readonly pages: Presence
  readonly passes: Presence
  readonly #options: LibraryOptions
  #state = EMPTY
  /** Whether the stores may hold something else than `#state`. */
  #isStale = true
  #last: Promise<unknown> = Promise.resolve()
  #games: { from: readonly Game[]; byId: Map<string, Game> } | undefined

  /** The first `update` reads the documents. */
  constructor(options: LibraryOptions) {
    super()
    this.#options = options
    this.pages = new Presence(options.now)
    this.passes = new Presence(options.now)
  }

  /** Frozen. Parts that did not change keep their identity. */
  get state(): State {
    return this.#state
  }

  facts(report: Facts['report'] = () => undefined): Facts {
    const { backend, now, random } = this.#options
    const games = backend.games()
    if (this.#games?.from !== games) {
      const { compare } = new Intl.Collator('en', { numeric: true })
      const sorted = games.slice(0, MAX_GAMES).sort((a, b) => compare(a.title, b.title))
      this.#games = { from: games, byId: new Map(sorted.map((game) => [game.id, game])) }
    }
    return {
      ...{
        nowMs: now(),
        random,
        report,
        games: this.#games.byId,
        rooms: backend.rooms(),
        capacity: backend.capacity(),
      },
      pageSeenMs: (person) => this.pages.seenMs(person),
      passSeenMs: (id) => this.passes.seenMs(id),
    }
  }

  /**
   * Applies a change and what follows from it.
   * @param change must not return a part of the draft
   * @throws {NestriError} what `change` throws, ERR_PORTAL_STORAGE or ERR_PORTAL_DOCUMENT
   */
  async update<T>(change: (draft: State, facts: Facts) => T): Promise<T> {
    const run = async (): Promise<T> => await this.#apply(change)
    const result = this.#last.then(run, run)
    this.#last = result
    return await result
  }

  async #apply<T>(change: (draft: State, facts: Facts) => T): Promise<T> {
    const shown = this.#state
    if (this.#isStale) await this.#read()
    const before = this.#state
    const events: SessionEvent[] = []
    const facts = this.facts((event) => events.push(event))
    let result: T | undefined
    const asked = produce(before, (draft) => void (result = change(draft, facts)))
    assertFits(before, asked)
    const after = produce(asked, (draft) => decide(draft, facts))
    const { people, sessions } = this.#options.backend
    this.#isStale = true
    // Minutes first: a crash in between then ends a session late, and never forgets its time.
    if (after.accounts !== before.accounts) await stored(people.write(JSON.stringify(after.accounts)))
    if (after.play !== before.play) await stored(sessions.write(JSON.stringify(after.play)))
    this.#isStale = false
    this.#state = after
    for (const event of events) this.emit('session', event)
    if (after !== shown) this.emit('change', shown)
    return result as T
  }

  async #read(): Promise<void> {
    const { people, sessions } = this.#options.backend
    const [accounts, play] = await stored(Promise.all([people.read(), sessions.read()]))
    if (accounts === undefined && this.#state.accounts !== EMPTY.accounts) throw vanished(people)
    this.#state = {
      accounts: accounts === undefined ? EMPTY.accounts : parseDocument(accountsDocument, accounts, people.name),
      play: play === undefined ? EMPTY.play : parseDocument(sessionsDocument, play, sessions.name),
    }
    this.#isStale = false
  }
}

function vanished({ name }: DocumentStore): NestriError {
  return new NestriError('ERR_PORTAL_DOCUMENT', { name, detail: 'it was deleted while the portal ran' })
}

async function stored<T>(access: Promise<T>): Promise<T> {
  return await access.catch((cause: unknown) => {
    throw new NestriError('ERR_PORTAL_STORAGE', {}, { cause })
  })
}

function assertFits(before: State, after: State): void {
  for (const part of ['accounts', 'play'] as const) {
    const bytesOf = (state: State): number => Buffer.byteLength(JSON.stringify(state[part]))
    if (after[part] !== before[part] && bytesOf(after) > MAX_DOCUMENT_BYTES && bytesOf(after) > bytesOf(before))
      throw new NestriError('ERR_LIBRARY_FULL', {
        limit: `1 MB for ${part === 'play' ? 'sessions' : 'people, devices and shared games'}`,
      })
  }
}
