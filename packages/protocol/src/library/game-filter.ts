// SPDX-License-Identifier: Apache-2.0
// Searches games in the same way on the page and in the portal. Pure.

import { ROM_SYSTEMS } from '../roms/systems.ts'
import type { FoundView, GameView } from './game-views.ts'
import { matcher } from './title-words.ts'

export const FOUND_STATES = ['all', 'shared', 'hidden', 'broken'] as const

/** Empty texts match everything. */
export interface FoundFilter {
  text: string
  system: string
  state: (typeof FOUND_STATES)[number]
}

export type SystemCounts = [name: string, games: number][]

/** A game without a system runs on the host itself. */
export function systemOf({ system }: { system?: GameView['system'] | undefined }): string {
  return system || 'PC'
}

/** Sorted by name. */
export function countSystems(games: Iterable<Parameters<typeof systemOf>[0]>): SystemCounts {
  const counts = new Map<string, number>()
  for (const game of games) counts.set(systemOf(game), (counts.get(systemOf(game)) ?? 0) + 1)
  return [...counts].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
}

/** Returns a test for a search in a game's text and its system. A word may also be a system's short name, such as `ps1`. */
export function gameMatcher(search: string): (text: string, system: string | undefined) => boolean {
  const words = search.toLowerCase().split(/\s+/)
  const hasWords = matcher(search)
  const bySystem = new Map(
    ROM_SYSTEMS.flatMap(({ name, folders = [] }) => {
      const others = words.filter((word) => !folders.includes(word))
      return others.length < words.length ? [[name, matcher(others.join(' '))] as const] : []
    }),
  )
  return (text, system = '') => hasWords(`${text} ${system}`) || bySystem.get(system)?.(text) === true
}

/** Returns a test for the games that the host's filter lists. */
export function foundMatcher({ text, system, state }: FoundFilter): (game: FoundView) => boolean {
  const hasWords = gameMatcher(text)
  return (game) =>
    ({ all: true, shared: game.isShared, hidden: !game.isShared, broken: game.problem !== undefined })[state] &&
    (system === '' || systemOf(game) === system) &&
    hasWords(`${game.title} ${game.source}`, game.system)
}
