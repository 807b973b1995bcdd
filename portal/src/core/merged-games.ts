// SPDX-License-Identifier: Apache-2.0
// Moves what is stored about games to the game that they have become a part of.

import { commonAudience } from '@nestri/protocol/library'
import type { Game } from '../backend.ts'
import type { Accounts } from './documents.ts'

type ByGame = Pick<Accounts, 'shared' | 'edits' | 'people'>

/** Only those who could play every shared part can play the whole. Changes nothing once no former id is left. */
export function followMerges(accounts: ByGame, games: readonly Game[]): void {
  for (const { id, formerIds = [] } of games) for (const former of formerIds) merge(accounts, former, id)
}

function merge({ shared, edits = [], people }: ByGame, former: string, id: string): void {
  const audience = commonAudience(shared[former] ?? [], shared[id] ?? [])
  // Without a common audience, the part's groups stay and keep the whole from everybody.
  if (audience === null) return
  if (former in shared) shared[id] = [...audience]
  delete shared[former]
  const edit = edits.find(({ game }) => game === id) ?? edits.find(({ game }) => game === former)
  if (edit !== undefined) edit.game = id
  for (const person of people) {
    for (const list of ['recent', 'savesChanged', 'favourites'] as const)
      if (person[list]?.includes(former))
        person[list] = [...new Set(person[list].map((one) => (one === former ? id : one)))]
  }
}
