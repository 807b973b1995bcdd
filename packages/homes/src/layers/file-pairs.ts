// SPDX-License-Identifier: Apache-2.0
// Finds the files that both a layer and the host's folder under it have. It walks only the layer, and follows no link on
// either side.

import { realpathSync } from 'node:fs'
import type { Stats } from 'node:fs'
import { basename, dirname } from 'node:path'
import { Folder } from '../files/folder.ts'
import { readOpaque } from '../files/opaque.ts'
import { attempt } from '../files/problems.ts'
import { parentsOf } from '../files/snapshot.ts'
import { Tree, volumePlaces } from '../files/tree.ts'

const MAX_NAMES = 500_000
const JOURNALS = ['-wal', '-journal']
const MAX_NAME_BYTES = 255

/** Real paths. */
export interface LayerPlaces {
  /** One game's store, whose `files` mirrors the host's paths. */
  store: string
  /** The host's folders that the game sees under a layer. */
  folders: readonly string[]
  /** Paths in them at which the game sees something else. */
  covered: readonly string[]
  /** As for `spareBytes`. */
  freeDisk?: number | undefined
}

export interface FilePair {
  /** The number of the host's folder, and the path in it. It stays the same when the game moves. */
  key: string
  /** On the host. Both are encoded as in folder.ts. */
  path: string
  own: Stats
  host: Stats
  /** Whether the host's file could not take its place: it has a journal or a second name, or its folder is opaque. */
  isPinned: boolean
}

/** One folder in the layer and on the host. */
export interface FolderPair extends Disposable {
  key: string
  path: string
  upper: Folder
  lower: Folder
}

/** Lists the regular files. Folders that cannot be read are left out. */
export async function listPairs(places: LayerPlaces, signal: AbortSignal): Promise<FilePair[]> {
  const tree = new Tree(volumePlaces(places.store), signal)
  const covered = new Set(places.covered.map(encode))
  const pairs: FilePair[] = []
  const keys = places.folders.map((_, at) => `${at}`)
  for (const folderKey of keys) {
    using folder = openFolders(places, folderKey)
    if (folder === undefined) continue
    const names = new Set(attempt(() => folder.upper.list(MAX_NAMES)))
    for (const name of names) {
      await tree.pause()
      const [key, path] = [`${folder.key}/${name}`, `${folder.path}/${name}`]
      const [own, host] = [folder.upper, folder.lower].map((side) => attempt(() => side.stat(name)))
      if (own?.isDirectory() && host?.isDirectory()) keys.push(key)
      if (!own?.isFile() || !host?.isFile() || covered.has(path)) continue
      const mayHaveJournal = JOURNALS.some((suffix) => names.has(name + suffix))
      pairs.push({
        key,
        path,
        own,
        host,
        isPinned: own.nlink > 1 || (mayHaveJournal && hasJournal(folder.upper, name)),
      })
    }
  }
  const hidden = await hiddenFolders(places.store, [...new Set(pairs.map(({ path }) => dirname(path)))])
  return pairs.map((pair) => (hidden.has(dirname(pair.path)) ? { ...pair, isPinned: true } : pair))
}

/** Undefined unless both sides have that folder, and the game sees the host's. */
export function openFolders(places: LayerPlaces, key: string): FolderPair | undefined {
  const [at, ...names] = key.split('/')
  const top = places.folders[Number(at)]
  if (top === undefined) return undefined
  const path = [encode(top), ...names].join('/')
  if (places.covered.map(encode).some((one) => one.length > encode(top).length && `${path}/`.startsWith(`${one}/`)))
    return undefined
  return attempt(() => {
    using stack = new DisposableStack()
    using store = Folder.at(places.store)
    // Opened at once and then checked, because the folders above it need not be readable.
    using host = Folder.at(top)
    if (realpathSync.native(host.place('.')) !== top) return undefined
    const [upper, lower] = [stack.use(store.open(...`files${path}`.split('/'))), stack.use(host.open(...names))]
    const opened = stack.move()
    return { key, path, upper, lower, [Symbol.dispose]: () => opened.dispose() }
  })
}

/** Visits files folder by folder, and skips those whose folder is gone. */
export async function forEachFile<Item extends { key: string }>(
  places: LayerPlaces,
  items: readonly Item[],
  signal: AbortSignal,
  use: (item: Item, folder: FolderPair, name: string) => Promise<void>,
): Promise<void> {
  const tree = new Tree(volumePlaces(places.store), signal)
  for (const [key, siblings] of Map.groupBy(items, (item) => dirname(item.key))) {
    using folder = openFolders(places, key)
    if (folder === undefined) continue
    for (const item of siblings) {
      await tree.pause()
      await use(item, folder, basename(item.key))
    }
  }
}

/** Those of the host's folders that an opaque folder of the layer hides. */
export async function hiddenFolders(store: string, folders: readonly string[]): Promise<Set<string>> {
  if (folders.length === 0) return new Set()
  using root = Folder.at(store)
  const chainOf = (folder: string): string[] => parentsOf(`files${folder}/.`)
  const all = [...new Set(folders.flatMap(chainOf))]
  const flags = await readOpaque(root, all)
  const plain = new Set(flags.length === all.length ? all.filter((_, at) => flags[at] === false) : [])
  return new Set(folders.filter((folder) => !chainOf(folder).every((one) => plain.has(one))))
}

/** Whether a database has changes in a file beside it. */
export function hasJournal(folder: Folder, name: string): boolean {
  const journals = JOURNALS.map((suffix) => name + suffix).filter(({ length }) => length <= MAX_NAME_BYTES)
  return journals.some((journal) => (folder.stat(journal)?.size ?? 0) > 0)
}

function encode(path: string): string {
  return Buffer.from(path).toString('latin1')
}
