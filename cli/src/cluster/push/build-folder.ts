// SPDX-License-Identifier: Apache-2.0
// Lists what goes into the image of a game's folder. It follows no link.

import { lstatSync } from 'node:fs'
import { readdir, realpath } from 'node:fs/promises'
import { dirname, relative } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { isWithin } from '@nestri/runtime'

/** Paths count from the folder. A folder is an entry only if it is empty. */
export type Entry = { path: string; bytes: number } & (
  | { type: 'File'; isExecutable: boolean; inode: number; modifiedMs: number; changedMs: number }
  | { type: 'SymbolicLink'; target: string }
  | { type: 'Directory' }
)

export interface Listing {
  /** In an order that depends only on the names. */
  entries: Entry[]
  /** A sentence for each thing that was left out. */
  skipped: string[]
}

/** Bounds the memory. */
const MAX_ENTRIES = 500_000
/** After so many names of one folder, a signal gets its turn. */
const NAMES_PER_TURN = 1_000

/**
 * @param root absolute, and without links
 * @throws if a part cannot be read, or has a name that an image cannot hold
 */
export async function listBuild(root: string, signal: AbortSignal): Promise<Listing> {
  const listing: Listing = { entries: [], skipped: [] }
  await walk(root, signal, (found) => {
    if (typeof found === 'string') listing.skipped.push(found)
    else if (listing.entries.push(found) > MAX_ENTRIES) throw new Error(`the folder has over ${MAX_ENTRIES} files`)
  })
  return listing
}

/**
 * Lists the folder again. A file that is rewritten or gets another mode has a new ctime, which no program can set back.
 * @throws if anything was changed, added or removed since `entries` were listed
 */
export async function assertUnchanged(root: string, entries: readonly Entry[], signal: AbortSignal): Promise<void> {
  let count = 0
  await walk(root, signal, (found) => {
    if (typeof found === 'string') return
    const listed = entries[count++]
    if (listed !== undefined && isSame(listed, found)) return
    const isKnown = entries.some(({ path }) => path === found.path)
    throw changedError(`${root}/${isKnown && listed ? listed.path : found.path}`)
  })
  const removed = entries[count]
  if (removed !== undefined) throw changedError(`${root}/${removed.path}`)
}

export function changedError(file: string): Error {
  return new Error(`${file} has changed during the push`)
}

function isSame(listed: Entry, now: Entry): boolean {
  // The push sets this bit for programs that have lost it.
  const differs = (key: string): boolean =>
    key !== 'isExecutable' && listed[key as keyof Entry] !== now[key as keyof Entry]
  return !Object.keys(listed).some(differs)
}

/** Calls `take` with each entry in order, and with a sentence for each thing that is left out. */
async function walk(root: string, signal: AbortSignal, take: (found: Entry | string) => void): Promise<void> {
  const visit = async (folder: string): Promise<void> => {
    let isEmpty = true
    for (const [at, name] of (await readdir(`${root}/${folder}`)).sort().entries()) {
      if ((at + 1) % NAMES_PER_TURN === 0) await nextTurn()
      signal.throwIfAborted()
      const path = folder === '' ? name : `${folder}/${name}`
      assertStorable(name, path)
      const found = name === '.git' ? "it is Git's own" : await entryAt(root, path)
      isEmpty &&= typeof found === 'string'
      if (typeof found === 'string') take(`${path} is left out, because ${found}.`)
      else if (found.type === 'Directory') await visit(path)
      else take(found)
    }
    if (folder !== '' && isEmpty) take({ type: 'Directory', path: folder, bytes: 0 })
  }
  await visit('')
}

function assertStorable(name: string, path: string): void {
  if (name.startsWith('.wh.')) throw new Error(`${path} must be renamed, because .wh. marks a deleted file in an image`)
  if (name.includes('\ufffd')) throw new Error(`${path} must be renamed, because its name is not UTF-8`)
}

/** The entry, or why there is none. */
async function entryAt(root: string, path: string): Promise<Entry | string> {
  const file = `${root}/${path}`
  // A trip to the thread pool costs several times as much as this call.
  const stats = lstatSync(file)
  if (stats.isDirectory()) return { type: 'Directory', path, bytes: 0 }
  const { size: bytes, mode, ino: inode, mtimeMs: modifiedMs, ctimeMs: changedMs } = stats
  if (stats.isFile())
    return { type: 'File', path, bytes, isExecutable: (mode & 0o111) !== 0, inode, modifiedMs, changedMs }
  if (!stats.isSymbolicLink()) return 'it is neither a file nor a folder'
  const real = await realpath(file).catch(() => undefined)
  if (real === undefined) return 'it is a link to nothing'
  if (!isWithin(root, real)) return 'it is a link that leads out of the folder'
  // The game sees its folder at another path, where an absolute link would break.
  return { type: 'SymbolicLink', path, bytes: 0, target: relative(dirname(file), real) || '.' }
}
