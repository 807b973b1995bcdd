// SPDX-License-Identifier: Apache-2.0
// Reads the `gamelist.xml` of EmulationStation and its forks. It only describes ROMs that were found in their folder, and
// its images must lie among the art of that system or its collection.

import { basename, dirname } from 'node:path'
import { isWithin, messageOf } from '@nestri/runtime'
import { descriptionText, folded, titleText } from '../read/text.ts'
import { readXml } from '../read/xml.ts'
import type { Disk, Listing } from './disk.ts'
import type { SystemFolder } from './layouts.ts'
import type { Rom, RomSearch } from './rom.ts'

type Entry = Map<string, string>

/** Batocera has the box in `thumbnail`, and a screenshot in `image`. */
const IMAGE_FIELDS = ['boxart', 'thumbnail', 'image']
const IMAGE_EXTENSIONS = ['.png', '.jpg', '.jpeg', '.webp']
const OTHER_EXTENSION = /\.(?!png$|jpe?g$|webp$)[a-z]\w{1,3}$/i

/** What one list names in vain. */
interface Unused {
  games: string[]
  images: Map<Rom, string>
}

interface Art {
  system: string
  own: Listing[]
  shared: Listing[]
}

/**
 * Fills in title, cover, description and players, and excludes hidden ROMs. The first list wins.
 * @returns what was not used, by list
 */
export async function applyGamelists(
  folder: SystemFolder,
  roms: readonly Rom[],
  { scan, disk }: RomSearch,
): Promise<Map<string, Unused>> {
  const { listing, name } = folder
  const art = {
    system: name,
    own: [listing, ...(await disk.listAll(folder.art))],
    shared: await disk.listAll(folder.sharedArt),
  }
  const byList = new Map<string, Unused>()
  const byPath = new Map<string, Rom>()
  const hiddenFolders = new Set<string>()
  const apply = async (entry: Entry, unused: Unused): Promise<void> => {
    const path = belowSystem(entry.get('path') ?? '', name)
    const rom = byPath.get(folded(path))
    const isHidden = /^(true|1)$/i.test(entry.get('hidden') ?? '')
    if (rom === undefined) {
      if (isHidden) hiddenFolders.add(`${listing.path}/${path}`)
      else if ((await disk.below(listing, path)) === undefined) unused.games.push(path)
      return
    }
    rom.isExcluded ||= isHidden
    describe(rom, entry)
    const images = IMAGE_FIELDS.flatMap((field) => entry.get(field) || [])
    for (const image of images) rom.cover ??= await findImage(image, art, disk)
    if (rom.cover === undefined && images[0] !== undefined) unused.images.set(rom, images[0])
  }
  for (const file of folder.gamelists) {
    if (!(await disk.watch(file))) continue
    if (byPath.size === 0) index(roms, listing, byPath)
    const unused: Unused = { games: [], images: new Map() }
    byList.set(file, unused)
    await scan.attempt(file, async () => {
      await readEntries(file, async (entry) => await apply(entry, unused)).catch((error: unknown) =>
        scan.problems.push(
          `${file} is broken, so some games have only their file names: ${messageOf(error).slice(0, 200)}`,
        ),
      )
    })
  }
  for (const rom of hiddenFolders.size > 0 ? roms : [])
    for (let path = dirname(rom.key); path.length > listing.path.length; path = dirname(path))
      rom.isExcluded ||= hiddenFolders.has(path)
  return byList
}

/** One line for a list with unused entries. An image counts only if its game still has no cover. */
export function unusedLines(file: string, { games, images }: Unused): string[] {
  const missed = [...images].filter(([rom]) => rom.cover === undefined && !rom.isExcluded).map(([, image]) => image)
  const some = ([first, ...more]: string[], fault: string): string[] =>
    first === undefined ? [] : [`${first.slice(0, 200)}${more.length > 0 ? ` (and ${more.length} more)` : ''} ${fault}`]
  const faults = [
    ...some(games, "is not among the system's games"),
    ...some(missed, "is not among the collection's images"),
  ]
  return faults.length === 0 ? [] : [`${file} has unused entries: ${faults.join('; ')}`]
}

function index(roms: readonly Rom[], listing: Listing, byPath: Map<string, Rom>): void {
  for (const rom of roms) {
    const path = folded(rom.key.slice(listing.path.length + 1))
    byPath.set(path, rom)
    // ES-DE lists `A.m3u/A.m3u`, and RomM `A/A.m3u`, by the folder.
    if (/(^|\/)([^/]+)\/\2(\.(m3u|cue|gdi))?$/.test(path)) byPath.set(dirname(path), rom)
  }
}

function describe(rom: Rom, entry: Entry): void {
  const name = entry.get('name') ?? ''
  // The ScreenScraper database marks BIOS files and tools like this.
  rom.isExcluded ||= name.startsWith('ZZZ(notgame)')
  rom.title ||= titleText(name)
  rom.description ??= descriptionText(entry.get('desc'))
  rom.players ??= Math.max(0, ...(entry.get('players')?.match(/\d+/g) ?? []).map(Number)) || undefined
}

async function readEntries(file: string, apply: (entry: Entry) => Promise<void>): Promise<void> {
  const isEntry = (name?: string): boolean => name === 'game' || name === 'folder'
  const ready: Entry[] = []
  let entry: Entry = new Map()
  await readXml(
    file,
    ({ name, parent, text }) => {
      const endsEntry = isEntry(name)
      // A second path means that the entry before it was not closed.
      if (endsEntry || (name === 'path' && entry.has(name))) {
        ready.push(entry)
        entry = new Map()
      }
      if (!endsEntry && isEntry(parent)) entry.set(name, text.trim())
    },
    async () => {
      for (const one of ready.splice(0)) await apply(one)
    },
  )
}

/** A list may come from another machine, so an absolute path counts from the folder that is named after the system. */
function belowSystem(written: string, system: string): string {
  const path = written
    .replaceAll(/[\\/]+/g, '/')
    .replace(/^\.\//, '')
    .replace(/\/$/, '')
  if (!/^([/~]|\.\.\/|\w:)/.test(path)) return path
  const names = path.split('/')
  const at = names.findLastIndex((name) => folded(name) === folded(system))
  return names.slice(at < 0 ? -1 : at + 1).join('/')
}

async function findImage(written: string, { system, own, shared }: Art, disk: Disk): Promise<string | undefined> {
  const folders = folded(written).split(/[\\/]/).slice(0, -1)
  const inOwn = own.map((folder) => ({ folder, path: belowSystem(written, system) }))
  const inShared = shared
    .filter(({ path }) => folders.includes(folded(basename(path))))
    .map((folder) => ({ folder, path: belowSystem(`/${written}`, basename(folder.path)) }))
  // Some lists leave the extension out, and some scrapers store images without one.
  const extensions = OTHER_EXTENSION.test(written) ? IMAGE_EXTENSIONS : ['', ...IMAGE_EXTENSIONS]
  for (const extension of extensions)
    for (const { folder, path } of [...inOwn, ...inShared]) {
      const image = await disk.find(folder, path + extension)
      if (image !== undefined && [...own, ...shared].some(({ real }) => isWithin(real, image.real))) return image.path
    }
  return undefined
}
