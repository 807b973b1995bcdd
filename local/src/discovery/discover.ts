// SPDX-License-Identifier: Apache-2.0
// Finds the games that are installed on this machine. It only reads.

import { findRoms, Scan } from '@nestri/collections'
import type { Found, Places, RomFindings } from '@nestri/collections'
import { isWithin } from '@nestri/runtime'
import { desktopEntries } from './desktop-entries.ts'
import { heroic } from './heroic.ts'
import { lutris } from './lutris.ts'
import { discoverPcGames, PC_SOURCE } from './pc-games.ts'
import type { PcDiscovery } from './pc-games.ts'
import { steam } from './steam.ts'

export interface Discovery {
  games: readonly Found[]
  collections: RomFindings
  /** Its games are among `games`. */
  pc: PcDiscovery
  problems: readonly string[]
}

/** @param last its ROMs and PC games are used again if nothing that they were read from has changed */
export async function discover(
  places: Places & { knownRoms?: readonly string[] },
  last?: Discovery,
): Promise<Discovery> {
  const scan = new Scan(places)
  for (const source of [desktopEntries, lutris]) await source(scan)
  const ofGog = await heroic(scan)
  await steam(scan)
  const pc = await discoverPcGames(places, ofGog, last?.pc)
  // A launcher's native version and its Flatpak may both list a game. The later one wins, if it is installed.
  const games = new Map<string, Found>()
  for (const game of [...scan.games, ...pc.games]) {
    const name = `${game.source}\n${game.key}`
    if (game.problem === undefined || !games.has(name)) games.set(name, game)
  }
  // A core for DOS calls its system pc too. A ROM that the host has shared from such a folder stays.
  const skippedFolders = pc.games
    .filter(({ source, pc: game }) => source === PC_SOURCE && (game.launch !== undefined || game.candidates.length > 0))
    .map((game) => game.pc.folder)
    .filter((folder) => !places.knownRoms?.some((rom) => isWithin(folder, rom)))
  const ofRomSearch = { ...places, skippedFolders }
  const collections = await findRoms(ofRomSearch, last?.collections)
  // The search for ROMs takes these folders for those of unknown systems.
  const pcFolders = [...pc.folders.keys(), ...pc.games.map(({ path }) => path)]
  const ofRoms = collections.problems.filter((line) => !pcFolders.some((one) => line.startsWith(`${one} is skipped`)))
  const problems = [...new Set([...scan.problems, ...ofRoms, ...pc.problems])]
  return { games: [...games.values()], collections, pc, problems }
}
