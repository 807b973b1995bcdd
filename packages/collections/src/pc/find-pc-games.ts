// SPDX-License-Identifier: Apache-2.0
// Lists the games of a folder such as `pc`, in which each subfolder is one game.

import { takeBreak } from '../read/breaks.ts'
import { addScrapedCovers } from '../roms/covers.ts'
import { Disk, hasChanged, Listing } from '../roms/disk.ts'
import type { Stamps } from '../roms/disk.ts'
import type { Launch } from './manifests.ts'
import { readPcGame } from './pc-game.ts'
import type { PcGame } from './pc-game.ts'

/** Art, and what file servers and other systems leave behind. */
const NO_GAME =
  /^([.#@].*|media|images|covers|boxart|videos|manuals|downloaded_\w+|lost\+found|\$RECYCLE\.BIN|System Volume Information|__MACOSX)$/i
const DOWNLOAD = /^[^.].*\.(exe|msi|sh|appimage|zip|7z|rar)$/i

export interface PcFindings {
  /** By the name of their folder, sorted. */
  games: ReadonlyMap<string, PcGame>
  /** The names of programs and archives that lie beside the games' folders, and so are no games. */
  looseFiles: string[]
  problems: string[]
  /** Of the folder itself and its art. Each game has its own. */
  stamps: Stamps
  readings: ReadonlyMap<string, Reading>
}

/** A game without the art beside it, and the choice with which it was read. */
interface Reading {
  choice: string
  game: PcGame
}

export interface PcSearch {
  /** The host's choice for the game in the subfolder of that name. */
  choiceOf?: (name: string) => Launch | undefined
  /** An earlier result for this folder. Only the games that have changed since are read again. */
  last?: PcFindings | undefined
  /** Lists the folder and its art. */
  disk?: Disk
}

/** A missing folder has no games. A link is no game, since it could give a game any folder. */
export async function findPcGames(folder: string, search: PcSearch = {}): Promise<PcFindings> {
  const { disk = new Disk() } = search
  const listing = (await disk.list(folder)) ?? new Listing(folder, folder)
  const readings = new Map<string, Reading>()
  const problems: string[] = []
  for (const name of listing.folders.filter((one) => !NO_GAME.test(one))) {
    await takeBreak()
    if (listing.links.has(name)) {
      problems.push(`${folder}/${name} is skipped: a game's folder must not be a link`)
      continue
    }
    const reading = await readAgain(folder, name, search).catch(() => undefined)
    // The folder may have been removed, or replaced by a link, since it was listed.
    if (reading?.game.folder === listing.entry(name).real) readings.set(name, reading)
  }
  // Art is named after a file without its extension, and a folder's name may have dots.
  const art = [...readings].map(([name, { game }]) => ({ name, game, key: `${folder}/${name}.pc`, cover: game.cover }))
  await addScrapedCovers({ listing, art: [] }, art, disk)
  return {
    games: new Map(art.map(({ name, game, cover }) => [name, cover ? { ...game, cover, icon: undefined } : game])),
    looseFiles: listing.files.filter((name) => DOWNLOAD.test(name)),
    problems: [...disk.problems, ...problems],
    stamps: disk.stamps,
    readings,
  }
}

async function readAgain(folder: string, name: string, { choiceOf, last }: PcSearch): Promise<Reading> {
  const { program, arguments: words, startFolder } = choiceOf?.(name) ?? {}
  const launch = { program, arguments: words, startFolder }
  const [choice, known] = [JSON.stringify(launch), last?.readings.get(name)]
  if (known?.choice === choice && !(await hasChanged(known.game.stamps))) return known
  return { choice, game: await readPcGame(`${folder}/${name}`, launch) }
}
