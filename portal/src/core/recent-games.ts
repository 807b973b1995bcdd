// SPDX-License-Identifier: Apache-2.0
// The games that a person has played last, and which of them no longer continue where they stopped.

import { ANY_GAME, UNKNOWN_GAME } from '@nestri/protocol/library'
import type { Person } from './documents.ts'

const MAX_RECENT_GAMES = 6

/** Call it when the person's session is ready. */
export function notePlayed(person: Person, game: string): void {
  person.recent = [...new Set([game, ...person.recent])].slice(0, MAX_RECENT_GAMES)
  keepChanged(person, (id) => id !== game && person.savesChanged?.includes(id) === true)
}

/** Call it when something other than playing has changed or taken the saves of these games, by default of all. */
export function noteChangedSaves(person: Person | undefined, games: readonly string[] = [ANY_GAME]): void {
  if (person === undefined) return
  const isAll = games.includes(ANY_GAME) || games.includes(UNKNOWN_GAME)
  keepChanged(person, (id) => isAll || [...games, ...(person.savesChanged ?? [])].includes(id))
}

function keepChanged(person: Person, isChanged: (game: string) => boolean): void {
  const changed = person.recent.filter(isChanged)
  if (changed.length > 0) person.savesChanged = changed
  else delete person.savesChanged
}
