// SPDX-License-Identifier: Apache-2.0
// Decides which folder an installation makes or changes.

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { PcGame } from '@nestri/collections'
import type { InstallRequest } from '@nestri/protocol/library'
import { PC_FOLDER } from '../../discovery/pc-games.ts'
import { realOrSame } from '../../sandbox/paths.ts'
import { folderProblem } from '../games/program-settings.ts'
import type { ProgramPlaces } from '../games/program-settings.ts'

const MAX_NAME_BYTES = 120
/** A collection keeps art in such folders, and Windows has devices of such names. */
const RESERVED =
  /^(media|images|covers|boxart|videos|manuals|downloaded_\w+|lost\+found|System Volume Information|__MACOSX|con|prn|aux|nul|(com|lpt)\d)$/i

export interface Target {
  title: string
  /** A real path. */
  folder: string
  /** The game as it is before a patch or a new installation. Undefined for a new game. */
  game: PcGame | undefined
  /** Whether the files of `game` stay. */
  isPatch: boolean
}

/** A name for a title's folder that Linux, Wine and file shares all accept. */
export function folderName(title: string): string {
  const letters = Array.from(title.replaceAll(/[\\/:*?"<>|=\s\p{C}\uFFFD]+/gu, ' ').replace(/^[\s.#@$-]+/, ''))
  while (Buffer.byteLength(letters.join('')) > MAX_NAME_BYTES) letters.pop()
  const name = letters.join('').replace(/[\s.]+$/, '')
  return name === '' || RESERVED.test(name) ? `${name} game`.trim() : name
}

/**
 * @param games by id
 * @throws with a sentence for the host
 */
export async function targetOf(
  request: InstallRequest,
  games: ReadonlyMap<string, PcGame>,
  places: ProgramPlaces,
): Promise<Target> {
  const game = gameOf(request, games)
  const title = request.title ?? game?.title ?? ''
  const parent = join(places.gameFolders[0] ?? '', PC_FOLDER)
  const name = folderName(title)
  const problem = folderProblem(game?.folder ?? join(parent, name), places)
  if (problem !== undefined) throw new Error(problem)
  if (game !== undefined) {
    if (realOrSame(game.folder) !== game.folder) throw new Error(`${game.folder} leads through a link now`)
    return { title, folder: game.folder, game, isPatch: request.replaces !== true }
  }
  await requireFreeName(parent, name)
  return { title, folder: join(realOrSame(parent), name), game, isPatch: false }
}

function gameOf({ title, game: id, replaces }: InstallRequest, games: ReadonlyMap<string, PcGame>): PcGame | undefined {
  if ((title === undefined) === (id === undefined))
    throw new Error('give either the title of a new game, or the game that gets a patch')
  if (replaces === true && id === undefined) throw new Error('name the game that is installed again')
  const game = games.get(id ?? '')
  if (id !== undefined && game === undefined) throw new Error('only a PC game of a folder can get a patch')
  return game
}

async function requireFreeName(parent: string, name: string): Promise<void> {
  const taken = (await readdir(parent).catch(() => [])).find((one) => one.toLowerCase() === name.toLowerCase())
  if (taken !== undefined)
    throw new Error(`${join(parent, taken)} exists already; choose another title, or choose that game under For`)
}
