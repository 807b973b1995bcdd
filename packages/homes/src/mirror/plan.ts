// SPDX-License-Identifier: Apache-2.0
// Lists what a mirror lacks of the host's folder, and chooses which files are copied and which are linked. The host's
// folder is read asynchronously, so that a slow NAS does not delay the renewal of the home's lock.

import fs from 'node:fs'
import { access, lstat, open, readdir, readlink } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isLibrary, startsProgram } from '../files/content.ts'
import type { Folder } from '../files/folder.ts'
import { codeOf } from '../files/problems.ts'
import { ORIGINALS_FOLDER } from '../files/rules.ts'
import { isMirrorPath, openMirrored, readDeleted } from './records.ts'
import type { Mirrored, MirroredFile } from './records.ts'

/** Folders that would exceed this many names are linked as a whole, which bounds the time of a start. */
const MAX_NAMES = 10_000
/** Folders with so few names get the same allowance again, so that assets do not crowd out a folder of saves. */
const FEW_NAMES = 32
/** A small file costs about as much time as this many bytes. */
const MIN_COST_BYTES = 64 * 1024
const MAX_PROGRAM_BYTES = 2 ** 30
/** A write during the session must change a copy's time, even if the host's file is new or its clock is ahead. */
const MIN_AGE_SECONDS = 2

/** Paths are encoded as in folder.ts. */
export interface MirrorSource {
  /** The game's folder. */
  folder: string
  /** Where the host's version of a path in it can be read. */
  originalOf: (path: string) => Buffer
  signal: AbortSignal
}

export interface MirrorPlan {
  entries: Mirrored[]
  /** The files and folders that the game cannot change. */
  linked: string[]
}

interface Walk extends MirrorSource, MirrorPlan {
  store: Folder
  deleted: ReadonlySet<string>
  /** Files that may be programs, judging by mode and name. */
  executable: Set<Mirrored>
  queue: { path: string; isNew: boolean }[]
}

/**
 * Whatever the game has saved or deleted hides the host's entry of that name.
 * @param budget `copyBytes` does not count programs, and `spareBytes` does
 */
export async function planMirror(
  store: Folder,
  source: MirrorSource,
  budget: { copyBytes: number; spareBytes: number },
): Promise<MirrorPlan> {
  const queue = [{ path: source.folder, isNew: false }]
  const deleted = new Set(readDeleted(store))
  const walk: Walk = { ...source, store, deleted, queue, entries: [], linked: [], executable: new Set() }
  for (const { path, isNew } of queue) {
    source.signal.throwIfAborted()
    await (isNew ? addFolder(walk, path) : completeFolder(walk, path))
  }
  const copied = await chooseCopies(walk, budget)
  const entries = walk.entries.map((one) => (one.type !== 'file' || copied.has(one) ? one : link(walk, one.path)))
  return { entries, linked: walk.linked }
}

function link({ originalOf, linked }: Walk, path: string): Mirrored {
  linked.push(path)
  return { type: 'link', path, target: originalOf(path).toString('latin1') }
}

async function addFolder(walk: Walk, path: string): Promise<void> {
  const left = MAX_NAMES - walk.entries.length
  const room = left > -MAX_NAMES && walk.queue.length < 2 * MAX_NAMES ? Math.max(left, FEW_NAMES) : 0
  const names = room > 0 ? await unlessUnreadable(readdir(walk.originalOf(path), 'latin1')) : undefined
  const fits = names !== undefined && names.length <= room && names.every((name) => isMirrorPath(`${path}/${name}`))
  walk.entries.push(fits ? { type: 'folder', path } : link(walk, path))
  if (fits) await addNames(walk, path, names)
}

/** For a folder that the mirror has already. */
async function completeFolder(walk: Walk, folder: string): Promise<void> {
  using own = openMirrored(walk.store, folder)
  if (own === undefined) return
  own.allowWriting()
  const missing: string[] = []
  for (const name of (await unlessUnreadable(readdir(walk.originalOf(folder), 'latin1'))) ?? []) {
    const path = `${folder}/${name}`
    if (isLeftoverLink(own, name, walk.originalOf(path))) fs.unlinkSync(own.place(name))
    const stats = own.stat(name)
    if (stats === undefined && isMirrorPath(path)) missing.push(name)
    const isOpen = stats?.isDirectory() === true && (stats.mode & fs.constants.S_IRUSR) !== 0
    if (isOpen) walk.queue.push({ path, isNew: false })
  }
  await addNames(walk, folder, missing)
}

/** A pod with an image of an earlier release gets links that no manifest lists. */
function isLeftoverLink(own: Folder, name: string, original: Buffer): boolean {
  if (own.stat(name)?.isSymbolicLink() !== true) return false
  const target = fs.readlinkSync(own.place(name), 'buffer')
  return target.equals(original) || (String(target).startsWith(`${ORIGINALS_FOLDER}/`) && !fs.existsSync(target))
}

async function addNames(walk: Walk, folder: string, names: readonly string[]): Promise<void> {
  const paths = names.map((name) => `${folder}/${name}`).filter((path) => !walk.deleted.has(path))
  const all = await Promise.all(paths.map(async (path) => await unlessUnreadable(lstat(walk.originalOf(path)))))
  for (const [at, path] of paths.entries()) {
    const stats = all[at]
    if (stats?.isDirectory()) walk.queue.push({ path, isNew: true })
    if (stats?.isSymbolicLink())
      walk.entries.push({ type: 'link', path, target: await readlink(walk.originalOf(path), 'latin1') })
    if (stats?.isFile() !== true) continue
    const mtimeSeconds = Math.floor(Math.max(0, Math.min(stats.mtimeMs / 1_000, Date.now() / 1_000 - MIN_AGE_SECONDS)))
    const file: Mirrored = { type: 'file', path, bytes: stats.size, mtimeSeconds, hash: '', stamp: '' }
    walk.entries.push(file)
    if ((stats.mode & 0o111) !== 0 || /\.(exe|jar|sh|x86|x86_64)$/i.test(path)) walk.executable.add(file)
  }
}

/** Settings and saves are small and have few neighbours. Assets are large or come in thousands. */
async function chooseCopies(walk: Walk, budget: { copyBytes: number; spareBytes: number }): Promise<Set<Mirrored>> {
  const costOf = ({ bytes }: MirroredFile): number => Math.max(bytes, MIN_COST_BYTES)
  const files = walk.entries.filter((entry) => entry.type === 'file')
  const ranked = [...Map.groupBy(files, ({ path }) => dirname(path)).values()]
    .flatMap((siblings) => siblings.map((file) => ({ file, rank: costOf(file) * siblings.length })))
    .sort((a, b) => a.rank - b.rank)
  const copied = new Set<Mirrored>()
  let spare = budget.spareBytes
  const take = async (limit: number, isWanted: (file: MirroredFile) => Promise<boolean>): Promise<void> => {
    let left = limit
    for (const { file } of ranked) {
      walk.signal.throwIfAborted()
      if (copied.has(file) || costOf(file) > Math.min(left, spare)) continue
      if ((await unlessUnreadable(isWanted(file))) !== true) continue
      copied.add(file)
      left -= costOf(file)
      spare -= costOf(file)
    }
  }
  await take(
    budget.copyBytes,
    async ({ path }) => await access(walk.originalOf(path), fs.constants.R_OK).then(() => true),
  )
  // Behind a link, a program would find the host's folder through /proc/self/exe, and could not save there.
  await take(
    MAX_PROGRAM_BYTES,
    async (file) => walk.executable.has(file) && (await isProgram(walk.originalOf(file.path))),
  )
  return copied
}

/** By content, because every file of an SMB share is executable. Libraries keep the path by which they were loaded. */
async function isProgram(file: Buffer): Promise<boolean> {
  if (isLibrary(String(file))) return false
  await using handle = await open(file)
  return /\.(exe|jar)$/i.test(String(file)) || startsProgram((await handle.read(Buffer.alloc(4))).buffer)
}

/** The host may keep private files in the folder, or change it meanwhile. */
async function unlessUnreadable<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading
  } catch (error) {
    if (['EACCES', 'ENOENT', 'ENOTDIR'].includes(codeOf(error))) return undefined
    throw error
  }
}
