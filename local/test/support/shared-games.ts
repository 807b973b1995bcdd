// SPDX-License-Identifier: Apache-2.0
// A host who shares found games with groups, with the real catalog and the portal's rules for merging and for access.

import { followMerges, maySee } from '@nestri/portal'
import type { Game } from '@nestri/portal'
import type { Collection } from './collection.ts'

/** Their names are their groups. */
export const PLAYERS: string[] = ['guest', 'adults', 'kids', 'adults,kids']

export class SharedGames {
  readonly #host: Collection
  readonly #shared: Record<string, string[]> = {}

  constructor(host: Collection) {
    this.#host = host
  }

  /** Hides the games with these titles, and shares them as they are now. */
  async share(groupsByTitle: Record<string, string[]>): Promise<void> {
    const chosen = Object.entries(groupsByTitle).map(([title, groups]) => [this.#host.game(title).id, groups] as const)
    for (const [id] of chosen) delete this.#shared[id]
    this.#store()
    await this.#host.catalog.refresh()
    Object.assign(this.#shared, Object.fromEntries(chosen))
    this.#store()
    await this.#host.catalog.refresh()
  }

  /** What the portal does soon after it has got new games. */
  merge(): void {
    followMerges({ shared: this.#shared, people: [] }, this.#host.catalog.games)
    this.#store()
  }

  viewersOf(game: Game): string[] {
    return PLAYERS.filter((name) => maySee({ shared: this.#shared }, { role: 'player', groups: name.split(',') }, game))
  }

  /** Restarts the library. Returns who sees each game that anybody sees, by its title. */
  async offers(): Promise<Record<string, string[]>> {
    await this.#host.start()
    this.merge()
    const all = this.#host.catalog.games.map((game) => [game.title, this.viewersOf(game)] as const)
    return Object.fromEntries(all.filter(([, viewers]) => viewers.length > 0))
  }

  #store(): void {
    this.#host.put({ 'data/library/people.json': { shared: this.#shared } })
  }
}
