// SPDX-License-Identifier: Apache-2.0
// Lists a home's saved files, without reading any. A part with too many of them is left out, and hides no other.

import { realpathSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { SAVES_LIMITS } from '@nestri/protocol/library'
import { examine } from './examine.ts'
import type { Folder } from './folder.ts'
import { readOpaque } from './opaque.ts'
import { isShared, LOOSE_FILES } from './parts.ts'
import { unlessAbsent } from './problems.ts'
import type { Entry, Omitted, Snapshot } from './snapshot.ts'
import type { Tree } from './tree.ts'

/** Parts are walked in rounds with a growing quota of names, so the small ones are done first. */
const QUOTA = { first: 256, growth: 4 }
/** A game can make any number of files. A scan ends after this many times the limit. */
const WORK_FACTOR = 5

type Item = Entry | Omitted

/** The progress in one part. */
interface Walk {
  root: Item
  items: Item[]
  folders: string[]
}

interface Reader extends Disposable {
  /** A folder's items in a fixed order. Undefined if there are more than `most`, or the scan has done enough. */
  list: (path: string, most: number) => Promise<Item[] | undefined>
}

/**
 * Returns the entries in a fixed order, without hashes. It applies the limit of files to each part, and none of size.
 * @param ignored files that are neither listed nor counted
 */
export async function scan(tree: Tree, ignored: readonly string[] = []): Promise<Snapshot> {
  const { files } = tree.limits
  using reader = openReader(tree, ignored)
  const { lists, walks } = await listShared(tree, reader)
  for (let quota = QUOTA.first, isLast = false; !isLast; quota *= QUOTA.growth) {
    isLast = quota >= files
    for (const walk of walks) await advance(walk, reader, Math.min(quota, files))
  }
  for (const { root, items, folders } of walks) lists.push(folders.length > 0 ? [tooMany(root.path)] : [root, ...items])
  const all = lists.flat()
  const entries = all.filter((item) => 'type' in item)
  await markOpaque(tree, entries)
  return { entries, leftOut: all.filter((item) => 'reason' in item) }
}

async function listShared(tree: Tree, reader: Reader): Promise<{ lists: Item[][]; walks: Walk[] }> {
  const lists: Item[][] = []
  const walks: Walk[] = []
  const shared = tree.roots
  for (const path of shared) {
    const items = (await reader.list(path, Infinity)) ?? [tooMany(path)]
    const loose = items.filter((item) => 'type' in item && !isFolder(item))
    lists.push(items.filter((item) => 'reason' in item || (isFolder(item) && isShared(item.path))))
    lists.push(loose.length > tree.limits.files ? [{ ...tooMany(path + LOOSE_FILES), isFolder: false }] : loose)
    for (const root of items.filter(isFolder)) {
      if (isShared(root.path)) shared.push(root.path)
      else walks.push({ root, items: [], folders: [root.path] })
    }
  }
  return { lists, walks }
}

async function advance({ items, folders }: Walk, reader: Reader, quota: number): Promise<void> {
  for (let path = folders.at(-1); path !== undefined; path = folders.at(-1)) {
    const found = await reader.list(path, quota - items.length)
    if (found === undefined) return
    folders.pop()
    for (const item of found) {
      items.push(item)
      if (isFolder(item)) folders.push(item.path)
    }
  }
}

function isFolder(item: Item): boolean {
  return 'type' in item && item.type === 'folder'
}

function tooMany(path: string): Omitted {
  return { path, reason: 'limit', isFolder: true }
}

function openReader(tree: Tree, ignored: readonly string[]): Reader {
  const { home } = tree.places
  const homePaths = [home, unlessAbsent(() => realpathSync(home)) ?? home].map((one) =>
    Buffer.from(one).toString('latin1'),
  )
  const ignoredIn = Map.groupBy(ignored, (path) => dirname(path))
  const opener = siblingOpener(tree)
  let work = WORK_FACTOR * Math.max(tree.limits.files, SAVES_LIMITS.files)
  const list: Reader['list'] = async (path, most) => {
    // Half, so that one folder leaves work for the others.
    const room = Math.max(0, Math.min(most, Math.floor(work / 2)))
    using folder = unlessAbsent(() => opener.open(path))
    if (folder === undefined) return []
    const skipped = new Set(ignoredIn.get(path)?.map((one) => basename(one)))
    const names = folder.list(room + 1 + skipped.size).filter((name) => !skipped.has(name))
    work -= names.length
    await tree.pause()
    if (names.length > room) return undefined
    const items: Item[] = []
    for (const name of names.sort()) {
      const item = examine(folder, name, `${path}/${name}`, homePaths)
      if (item !== undefined) items.push(item)
      await tree.pause()
    }
    return items
  }
  return { list, [Symbol.dispose]: opener[Symbol.dispose] }
}

/** Siblings follow each other in a scan, so the way to their parent is walked once. */
function siblingOpener(tree: Tree): Disposable & Pick<Tree, 'open'> {
  let parent: { path: string; folder: Folder } | undefined
  const close = (): void => parent?.folder[Symbol.dispose]()
  const open = (path: string): Folder => {
    if (!path.includes('/')) return tree.open(path)
    if (parent?.path !== dirname(path)) {
      const folder = tree.open(dirname(path))
      close()
      parent = { path: dirname(path), folder }
    }
    return parent.folder.open(basename(path))
  }
  return { open, [Symbol.dispose]: close }
}

async function markOpaque(tree: Tree, entries: readonly Entry[]): Promise<void> {
  const folders = entries.filter((entry) => entry.type === 'folder').filter(({ path }) => path.startsWith('layers/'))
  if (folders.length === 0) return
  using root = tree.open('layers')
  const flags = await readOpaque(
    root,
    folders.map(({ path }) => path.slice('layers/'.length)),
  )
  for (const [at, folder] of folders.entries()) folder.isOpaque = flags[at] === true
}
