// SPDX-License-Identifier: Apache-2.0
// Lists what goes into the image of a game's folder. It follows no link.

import { lstatSync } from 'node:fs'
import { readdir, realpath } from 'node:fs/promises'
import { dirname, relative } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { isWithin } from '@nestri/runtime'
import { contentOf } from './file-content.ts'
import type { Content } from './file-content.ts'
import { SECRET, Selection } from './left-out.ts'
import type { LeftOut, Patterns, Verdict } from './left-out.ts'

/** Paths count from the folder. A folder is an entry only if it is empty. */
export type Entry = { path: string; bytes: number } & (
  | { type: 'File'; content: Content; isExecutable: boolean; inode: number; modifiedMs: number; changedMs: number }
  | { type: 'SymbolicLink'; target: string }
  | { type: 'Directory' }
)

export interface Listing {
  /** Absolute, and without links. */
  root: string
  patterns: Patterns
  /** In an order that depends only on the names. */
  entries: Entry[]
  /** A folder stands for its content. */
  leftOut: LeftOut[]
  /** A sentence for each pattern that matches nothing. */
  unmatched: string[]
}

/** Bounds the memory. */
const MAX_ENTRIES = 500_000
/** After so many names of one folder, a signal gets its turn. */
const NAMES_PER_TURN = 1_000

/**
 * Programs and scripts are executable, whatever their mode.
 * @param root absolute, and without links
 * @throws if a part cannot be read, or has a name that an image cannot hold
 */
export async function listBuild(root: string, signal: AbortSignal, patterns: Patterns = {}): Promise<Listing> {
  const selection = new Selection(patterns)
  const [entries, leftOut] = [[] as Entry[], [] as LeftOut[]]
  await walk({ root, selection, signal }, (found) => {
    if ('reason' in found) leftOut.push(found)
    else if (entries.push(found) > MAX_ENTRIES) throw new Error(`the folder has over ${MAX_ENTRIES} files`)
  })
  return { root, patterns, entries, leftOut, unmatched: selection.unmatched() }
}

/**
 * Lists the folder again. A file that is rewritten or gets another mode has a new ctime, which no program can set back.
 * @throws if anything that is pushed was changed, added or removed since it was listed
 */
export async function assertUnchanged({ root, patterns, entries }: Listing, signal: AbortSignal): Promise<void> {
  let count = 0
  await walk({ root, selection: new Selection(patterns), signal }, (found) => {
    if ('reason' in found) return
    const listed = entries[count++]
    if (isDeepStrictEqual(listed, found)) return
    const isKnown = entries.some(({ path }) => path === found.path)
    throw changedError(`${root}/${isKnown && listed ? listed.path : found.path}`)
  })
  const removed = entries[count]
  if (removed !== undefined) throw changedError(`${root}/${removed.path}`)
}

export function changedError(file: string): Error {
  return new Error(`${file} has changed during the push`)
}

/** Says so if the error means that a listed file is gone, or has been replaced by a link. */
export function asChanged(error: unknown): unknown {
  const { code = '', path } = error as NodeJS.ErrnoException
  return path !== undefined && ['ENOENT', 'ENOTDIR', 'ELOOP'].includes(code) ? changedError(path) : error
}

/** Calls `take` in order with each entry, and with each thing that is left out. */
async function walk(
  { root, selection, signal }: { root: string; selection: Selection; signal: AbortSignal },
  take: (found: Entry | LeftOut) => void,
): Promise<void> {
  const visit = async (folder: string, above: Verdict): Promise<void> => {
    let isEmpty = true
    for (const [at, name] of (await readdir(`${root}/${folder}`)).sort().entries()) {
      if ((at + 1) % NAMES_PER_TURN === 0) await nextTurn()
      signal.throwIfAborted()
      const path = folder === '' ? name : `${folder}/${name}`
      const verdict = selection.judge(path, above)
      if (verdict.reason !== undefined) {
        if (above.reason === undefined) take({ path, reason: verdict.reason })
        if (selection.enters(verdict) && isFolder(`${root}/${path}`)) await visit(path, verdict)
        continue
      }
      assertStorable(name, path)
      const found = await entryAt(root, path, verdict)
      isEmpty &&= 'reason' in found
      if ('type' in found && found.type === 'Directory') await visit(path, verdict)
      else take(found)
    }
    if (folder !== '' && isEmpty && above.reason === undefined) take({ type: 'Directory', path: folder, bytes: 0 })
  }
  await visit('', {}).catch((error: unknown) => {
    throw asChanged(error)
  })
}

function isFolder(file: string): boolean {
  return lstatSync(file, { throwIfNoEntry: false })?.isDirectory() === true
}

function assertStorable(name: string, path: string): void {
  if (name.startsWith('.wh.')) throw new Error(`${path} must be renamed, because .wh. marks a deleted file in an image`)
  if (name.includes('\ufffd')) throw new Error(`${path} must be renamed, because its name is not UTF-8`)
}

async function entryAt(root: string, path: string, { isChosen }: Verdict): Promise<Entry | LeftOut> {
  const file = `${root}/${path}`
  // A trip to the thread pool costs several times as much as this call.
  const stats = lstatSync(file)
  if (stats.isDirectory()) return { type: 'Directory', path, bytes: 0 }
  if (stats.isFile()) {
    const { size: bytes, mode, ino: inode, mtimeMs: modifiedMs, ctimeMs: changedMs } = stats
    const content = contentOf(file)
    if (content === 'privateKey' && isChosen !== true) return { path, reason: SECRET }
    const isExecutable = (mode & 0o111) !== 0 || ['elf', 'script', 'crlfScript'].includes(content)
    return { type: 'File', path, bytes, content, isExecutable, inode, modifiedMs, changedMs }
  }
  if (!stats.isSymbolicLink()) return { path, reason: 'neither file nor folder' }
  const real = await realpath(file).catch(() => undefined)
  if (real === undefined) return { path, reason: 'links to nothing' }
  if (!isWithin(root, real)) return { path, reason: 'links that lead out of the folder' }
  // The game sees its folder at another path, where an absolute link would break.
  return { type: 'SymbolicLink', path, bytes: 0, target: relative(dirname(file), real) || '.' }
}
