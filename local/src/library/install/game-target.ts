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
  /** Undefined for a new game. */
  game: PcGame | undefined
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
  if ((request.title === undefined) === (request.game === undefined))
    throw new Error('give either the title of a new game, or the game that gets a patch')
  const game = games.get(request.game ?? '')
  if (request.title === undefined && game === undefined) throw new Error('only a PC game of a folder can get a patch')
  const title = request.title ?? game?.title ?? ''
  const parent = join(places.gameFolders[0] ?? '', PC_FOLDER)
  const name = folderName(title)
  const problem = folderProblem(game?.folder ?? join(parent, name), places)
  if (problem !== undefined) throw new Error(problem)
  if (game !== undefined) {
    if (realOrSame(game.folder) !== game.folder) throw new Error(`${game.folder} leads through a link now`)
    return { title, folder: game.folder, game }
  }
  const taken = (await readdir(parent).catch(() => [])).find((one) => one.toLowerCase() === name.toLowerCase())
  if (taken !== undefined)
    throw new Error(`${join(parent, taken)} exists already; choose another title, or install this as a patch`)
  return { title, folder: join(realOrSame(parent), name), game }
}
