// SPDX-License-Identifier: Apache-2.0
// Finds the PC games that have a folder of their own: those in `pc/`, and those that Heroic has installed from GOG.

import { readdir, realpath } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { findPcGames, fingerprint, hasChanged, pcRoom, readPcGame, Sampler } from '@nestri/collections'
import type { Content, Found, PcFindings, PcGame, Places, Stamps } from '@nestri/collections'

export const PC_SOURCE = 'PC games'
export const PC_FOLDER = 'pc'

export interface PcFound extends Found {
  /** As its folder describes it, without the host's choices. */
  pc: PcGame
  /** The path by which it was found, which may lead through links. */
  path: string
  /** The key of the game by which its launcher starts it. */
  launcherKey?: string
  /** Its content during the search, and what that was read from. */
  sampled: { content: Content; stamps: Stamps }
}

/** A launcher's game whose files are in `path`. */
export interface Installed {
  found: Found
  path: string
}

export interface PcDiscovery {
  games: PcFound[]
  problems: string[]
  /** By the path of each `pc` folder. */
  folders: ReadonlyMap<string, PcFindings>
}

export function isPcFound(found: Found): found is PcFound {
  return 'pc' in found
}

/** @param last its games are used again if nothing that they were read from has changed */
export async function discoverPcGames(
  places: Places,
  installed: readonly Installed[],
  last?: PcDiscovery,
): Promise<PcDiscovery> {
  const games = new Map<string, PcFound>()
  const folders = new Map<string, PcFindings>()
  const sample = sampler(last)
  for (const folder of await pcFolders(places)) {
    const findings = await findPcGames(folder, { last: last?.folders.get(folder) })
    folders.set(folder, findings)
    for (const [name, pc] of findings.games) {
      // Some frontends keep DOS games in roms/pc.
      const isExcluded = /\/roms\/pc$/i.test(folder) && pc.launch === undefined && pc.candidates.length === 0
      const found = { source: PC_SOURCE, key: pc.folder, title: pc.title, isExcluded }
      games.set(pc.folder, { ...found, ...startOf(pc), pc, path: join(folder, name), sampled: await sample(pc) })
    }
  }
  for (const { found, path } of installed) {
    const known = last?.games.find((game) => game.path === path)?.pc
    const pc = known && !(await hasChanged(known.stamps)) ? known : await readPcGame(path).catch(() => undefined)
    // Heroic itself may still be able to start a game without a program, such as one for ScummVM.
    if (pc === undefined || games.has(pc.folder) || (pc.launch === undefined && pc.candidates.length === 0)) continue
    const { source, key, title, description, cover, isExcluded } = found
    const own = { source, key: `${key}/folder`, launcherKey: key, title, description, cover, isExcluded }
    games.set(pc.folder, { ...own, ...startOf(pc), pc, path, sampled: await sample(pc) })
  }
  return { games: [...games.values()], problems: [...folders.values()].flatMap(({ problems }) => problems), folders }
}

/** Returns a function that samples a game, unless nothing that its last samples were read from has changed. */
function sampler(last: PcDiscovery | undefined): (game: PcGame) => Promise<PcFound['sampled']> {
  const earlier = new Map(last?.games.map(({ pc, sampled }) => [pc.folder, sampled]))
  return async ({ folder }) => {
    const known = earlier.get(folder)
    return known && !(await hasChanged(known.stamps)) ? known : await fingerprint(folder, new Sampler())
  }
}

/** Only for telling whether another source runs the same. */
function startOf({ launch, folder }: PcGame): Pick<Found, 'command' | 'workingDirectory'> {
  const room = launch && pcRoom(launch, folder)
  return { command: room && 'launchCommand' in room ? room.launchCommand : [folder], workingDirectory: folder }
}

async function pcFolders({ library, added = [] }: Places): Promise<string[]> {
  const named = async (parent: string, name: string): Promise<string[]> =>
    (await readdir(parent).catch(() => [])).filter((one) => one.toLowerCase() === name).map((one) => join(parent, one))
  const paths = added.filter((folder) => basename(folder).toLowerCase() === PC_FOLDER)
  for (const base of [library, ...added]) {
    for (const parent of [base, ...(await named(base, 'roms'))]) paths.push(...(await named(parent, PC_FOLDER)))
  }
  const byReal = new Map<string, string>()
  for (const path of paths.toReversed()) byReal.set(await realpath(path).catch(() => path), path)
  return [...byReal.values()]
}
