// SPDX-License-Identifier: Apache-2.0
// The portal's state with the clock, the stores and the rooms in a test's hands.

import { createHash } from 'node:crypto'
import type { DocumentStore, Game, RoomStatus } from '../src/backend.ts'
import type { Play, State } from '../src/core/documents.ts'
import type { EndEvent } from '../src/core/facts.ts'
import { addPlayer, firstHost, personOf } from '../src/core/people.ts'
import { play } from '../src/core/sessions.ts'
import { Library, type LibraryOptions } from '../src/state/library.ts'

export const game = (id: string, more: Partial<Game> = {}): Game => ({
  id,
  title: id,
  groups: [],
  seats: 1,
  home: { of: 'person' },
  ...more,
})
export const GAMES = [
  game('kart'),
  game('store', { home: { of: 'person', name: 'steam' } }),
  game('demo', { home: { of: 'none' } }),
  game('own', { home: { of: 'host' } }),
  game('horror', { groups: ['Adults'] }),
]

export class World {
  nowMs = Date.UTC(2027, 0, 5, 12)
  games: readonly Game[] = GAMES
  readonly rooms = new Map<string, RoomStatus>()
  readonly texts: { people?: string; sessions?: string } = {}
  /** The document of testers' records. Its writes fail while `isBroken`. */
  readonly results: { text?: string; isBroken?: boolean } = {}
  /** The ends that all portals so far have logged. */
  readonly records: EndEvent[] = []
  /** What happens to the next writes. */
  faults: ('none' | 'lost' | 'unconfirmed')[] = []
  /** Runs before each write, and may fail or delay it. */
  beforeWrite: (name: 'people' | 'sessions') => Promise<void> | void = () => undefined
  readonly backend: LibraryOptions['backend'] = {
    games: () => this.games,
    people: this.#store('people'),
    sessions: this.#store('sessions'),
    rooms: () => this.rooms,
    capacity: () => ({ usual: 2, most: 3 }),
  }
  library = this.restart()
  #count = 0

  static async with(...names: string[]): Promise<World> {
    const world = new World()
    await world.library.update(({ accounts }) => {
      firstHost(accounts)
      for (const name of names) addPlayer(accounts, { name })
    })
    return world
  }

  get state(): State {
    return this.library.state
  }

  /** As stored. */
  get wishes(): Play['sessions'] {
    return (JSON.parse(this.texts.sessions ?? '{"sessions":[]}') as Play).sessions
  }

  restart(): Library {
    return (this.library = new Library({
      now: () => this.nowMs,
      random: (bytes) =>
        createHash('sha256')
          .update(String(this.#count++))
          .digest()
          .subarray(0, bytes),
      backend: this.backend,
    }).on('endStored', (event) => this.records.push(event)))
  }

  async press(person: string, id = 'kart', replace = false): Promise<void> {
    await this.library.update((state, facts) =>
      play(state, personOf(state.accounts, person), { game: id, replace }, facts),
    )
  }

  async tick(seconds = 0): Promise<void> {
    this.nowMs += seconds * 1_000
    await this.library.updateNow(() => undefined)
  }

  /** Lets time pass while the portal runs. One long `tick` would be a machine that sleeps. */
  async run(seconds: number): Promise<void> {
    for (let minute = 0; minute < Math.floor(seconds / 60); minute++) await this.tick(60)
    await this.tick(seconds % 60)
  }

  /** The operator's part: a room for each wish, and no other. */
  operate(step: 'game' | 'ready' = 'ready'): void {
    const { wishes, rooms } = this
    for (const room of rooms.keys()) if (!wishes.some((wish) => wish.room === room)) rooms.delete(room)
    for (const { room, hasRoom } of wishes)
      if (rooms.has(room) ? rooms.get(room)?.step === 'game' : !hasRoom) rooms.set(room, { step })
  }

  /** Rooms are ready, and everybody is at their screen. */
  async settle(): Promise<void> {
    this.operate()
    this.library.passes.set(this.wishes.map(({ pass }) => pass))
    this.library.pages.set(this.state.accounts.people.map(({ handle }) => handle))
    await this.tick()
  }

  #store(name: 'people' | 'sessions'): DocumentStore {
    return {
      name,
      read: async () => this.texts[name],
      write: async (text) => {
        await this.beforeWrite(name)
        const fault = this.faults.shift() ?? 'none'
        if (fault !== 'lost') this.texts[name] = text
        if (fault !== 'none') throw new Error(fault)
      },
    }
  }
}
