// SPDX-License-Identifier: Apache-2.0
// Finds the games that are installed on this machine. It only reads.

import { findRoms, Scan } from '@nestri/collections'
import type { Found, Places, RomFindings } from '@nestri/collections'
import { desktopEntries } from './desktop-entries.ts'
import { heroic } from './heroic.ts'
import { lutris } from './lutris.ts'
import { steam } from './steam.ts'

export interface Discovery {
  games: readonly Found[]
  collections: RomFindings
  problems: readonly string[]
}

/** @param last its ROMs are used again if nothing that they were read from has changed */
export async function discover(places: Places, last?: Discovery): Promise<Discovery> {
  const scan = new Scan(places)
  for (const source of [desktopEntries, lutris, heroic, steam]) await source(scan)
  // A launcher's native version and its Flatpak may both list a game. The later one wins, if it is installed.
  const games = new Map<string, Found>()
  for (const game of scan.games) {
    const name = `${game.source}\n${game.key}`
    if (game.problem === undefined || !games.has(name)) games.set(name, game)
  }
  const collections = await findRoms(places, last?.collections)
  return { games: [...games.values()], collections, problems: [...scan.problems, ...collections.problems] }
}
