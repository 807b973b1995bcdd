// SPDX-License-Identifier: Apache-2.0
// Lists what a mirror lacks of the host's folder, and chooses which files are copied and which are linked. The host's
// folder is read asynchronously, so that a slow NAS does not delay the renewal of the home's lock.

import fs from 'node:fs'
import { access, open, readdir, readlink } from 'node:fs/promises'
import { basename, dirname, extname } from 'node:path'
import { isLibrary, startsProgram } from '../files/content.ts'
import type { Folder } from '../files/folder.ts'
import { codeOf } from '../files/problems.ts'
import { ORIGINALS_FOLDER } from '../files/rules.ts'
import { isMirrorPath, openMirrored, readDeleted } from './records.ts'
import type { Mirrored, MirroredFile } from './records.ts'
import type { MirrorSettings } from './settings.ts'

/** Folders that would exceed this many names are linked as a whole, which bounds the time of a start. */
const MAX_NAMES = 10_000
/** An automatic mirror copies all files of a small game. Of a large one, it takes only as much as starts quickly. */
const AUTOMATIC = { names: 1_500, smallGameBytes: 512 * 2 ** 20, largeGameCopyBytes: 64 * 2 ** 20 }
/** Folders with so few names get the same allowance again, so that assets do not crowd out a folder of saves. */
const FEW_NAMES = 32
/** A folder of such a name comes before its neighbours, and may use that second allowance whatever its size. */
const WRITTEN_NAME = /save|profile|config|setting|^(user|player)/i
/** A small file costs about as much time as this many bytes. */
const MIN_COST_BYTES = 64 * 1024
const MAX_PROGRAM_BYTES = 2 ** 30
/** A program may have neither its mode nor an extension. Among more neighbours, such a file is taken for an asset. */
const FEW_ASSETS = 256
/** A write during the session must change a copy's time, even if the host's file is new or its clock is ahead. */
const MIN_AGE_SECONDS = 2
/** The lock's renewal waits behind them in libuv's queue. */
const STATS_AT_ONCE = 512
const UNREADABLE = ['EACCES', 'ENOENT', 'ENOTDIR']

/** Paths are encoded as in folder.ts. */
export interface MirrorSource {
  /** The game's folder. */
  folder: string
  /** The game can save beside these paths, however large their folders are. */
  programs: readonly string[]
  /** Where the host's version of a path in the game's folder can be read. */
  originalOf: (path: string) => Buffer
  signal: AbortSignal
}

export interface MirrorPlan {
  entries: Mirrored[]
  /** The files and folders that are copied only when the game writes there. */
  linked: string[]
  /** Links that the player's own entries stand in for. They are only listed, so that a deletion is noticed. */
  hidden: Mirrored[]
}

interface Pending {
  path: string
  isNew: boolean
  /** Grows with the number of folders beside it and beside its parents. The lowest comes first. */
  rank: number
}

interface Walk extends MirrorSource, MirrorPlan {
  store: Folder
  deleted: ReadonlySet<string>
  /** Files that may be programs, judging by mode and name. */
  executable: Set<Mirrored>
  /** The next one is last. */
  queue: Pending[]
  maxNames: number
  /** In the folders that could have been linked. */
  names: number
}

interface Budget extends Pick<MirrorSettings, 'copyBytes' | 'isAutomatic'> {
  /** Unlike `copyBytes`, it also counts programs. */
  spareBytes: number
}

/** Whatever the game has saved or deleted hides the host's entry of that name. */
export async function planMirror(store: Folder, source: MirrorSource, budget: Budget): Promise<MirrorPlan> {
  const queue = [{ path: source.folder, isNew: false, rank: 1 }]
  const walk: Walk = {
    ...source,
    store,
    queue,
    deleted: new Set(readDeleted(store)),
    entries: [],
    linked: [],
    hidden: [],
    executable: new Set(),
    maxNames: budget.isAutomatic === true ? AUTOMATIC.names : MAX_NAMES,
    names: 0,
  }
  for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
    source.signal.throwIfAborted()
    await (next.isNew ? addFolder(walk, next) : completeFolder(walk, next))
  }
  const copied = await chooseCopies(walk, budget)
  const entries = walk.entries.map((one) => (one.type !== 'file' || copied.has(one) ? one : link(walk, one.path)))
  return { entries, linked: walk.linked, hidden: walk.hidden }
}

function link({ originalOf, linked }: Walk, path: string): Mirrored {
  linked.push(path)
  return { type: 'link', path, target: originalOf(path).toString('latin1') }
}

async function addFolder(walk: Walk, folder: Pending): Promise<void> {
  const { path } = folder
  const room = roomFor(walk, path)
  const names = room > 0 ? await unlessUnreadable(readdir(walk.originalOf(path), 'latin1')) : undefined
  const fits = names !== undefined && names.length <= room && names.every((name) => isMirrorPath(`${path}/${name}`))
  walk.entries.push(fits ? { type: 'folder', path } : link(walk, path))
  if (!fits) return
  if (room !== Infinity) walk.names += names.length
  await addNames(walk, folder, names)
}

/** How many names a folder may have. */
function roomFor({ programs, maxNames, names }: Walk, path: string): number {
  if (programs.some((program) => program.startsWith(`${path}/`))) return Infinity
  if (names >= 2 * maxNames) return 0
  return Math.max((WRITTEN_NAME.test(basename(path)) ? 2 * maxNames : maxNames) - names, FEW_NAMES)
}

/** For a folder that the mirror has already. */
async function completeFolder(walk: Walk, folder: Pending): Promise<void> {
  using own = openMirrored(walk.store, folder.path)
  if (own === undefined) return
  own.allowWriting()
  const present = new Set(own.list(Infinity))
  const missing: string[] = []
  for (const name of (await unlessUnreadable(readdir(walk.originalOf(folder.path), 'latin1'))) ?? []) {
    const path = `${folder.path}/${name}`
    if (present.has(name) && isLeftoverLink(own, name, walk.originalOf(path))) fs.unlinkSync(own.place(name))
    // A home on SMB finds a name in any case, which no listing shows.
    const stats = present.size === 0 ? undefined : own.stat(name)
    if (stats === undefined && isMirrorPath(path)) missing.push(name)
    if (stats !== undefined && isMirrorPath(path))
      walk.hidden.push({ type: 'link', path, target: walk.originalOf(path).toString('latin1') })
    const isOpen = stats?.isDirectory() === true && (stats.mode & fs.constants.S_IRUSR) !== 0
    if (isOpen) enqueue(walk, { path, isNew: false, rank: folder.rank })
  }
  await addNames(walk, folder, missing)
}

function enqueue({ queue }: Walk, folder: Pending): void {
  let [low, high] = [0, queue.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((queue[middle]?.rank ?? 0) > folder.rank) low = middle + 1
    else high = middle
  }
  queue.splice(low, 0, folder)
}

/** Pods with an image of 0.1.0 have left links that no manifest lists. */
function isLeftoverLink(own: Folder, name: string, original: Buffer): boolean {
  if (own.stat(name)?.isSymbolicLink() !== true) return false
  const target = fs.readlinkSync(own.place(name), 'buffer')
  return target.equals(original) || (String(target).startsWith(`${ORIGINALS_FOLDER}/`) && !fs.existsSync(target))
}

async function addNames(walk: Walk, folder: Pending, names: readonly string[]): Promise<void> {
  const paths = names.map((name) => `${folder.path}/${name}`).filter((path) => !walk.deleted.has(path))
  const all = await statAll(paths.map(walk.originalOf))
  const rank = folder.rank * all.filter((stats) => stats?.isDirectory()).length
  for (const [at, path] of paths.entries()) {
    const stats = all[at]
    if (stats?.isDirectory())
      enqueue(walk, { path, isNew: true, rank: WRITTEN_NAME.test(basename(path)) ? folder.rank : rank })
    if (stats?.isSymbolicLink())
      walk.entries.push({ type: 'link', path, target: await readlink(walk.originalOf(path), 'latin1') })
    if (stats?.isFile() !== true) continue
    const file = copyOf(path, stats)
    walk.entries.push(file)
    const mayBeProgram =
      /\.(exe|jar|sh|x86|x86_64)$/i.test(path) || (names.length <= FEW_ASSETS && extname(path) === '')
    if ((stats.mode & 0o111) !== 0 || mayBeProgram) walk.executable.add(file)
  }
}

/** The entry for a copy that has not been made yet. */
export function copyOf(path: string, { size, mtimeMs }: fs.Stats): MirroredFile {
  const mtimeSeconds = Math.floor(Math.max(0, Math.min(mtimeMs / 1_000, Date.now() / 1_000 - MIN_AGE_SECONDS)))
  return { type: 'file', path, bytes: size, mtimeSeconds, hash: '', stamp: '' }
}

/** With callbacks, because a promise for each of thousands of files costs more than the call. */
async function statAll(files: readonly Buffer[]): Promise<(fs.Stats | undefined)[]> {
  const all: (fs.Stats | undefined)[] = []
  for (let start = 0; start < files.length; start += STATS_AT_ONCE) {
    const some = files.slice(start, start + STATS_AT_ONCE)
    let left = some.length
    await new Promise<void>((resolve, reject) => {
      for (const [at, file] of some.entries())
        fs.lstat(file, (error, stats) => {
          all[start + at] = stats
          if (error !== null && !UNREADABLE.includes(codeOf(error))) reject(error)
          else if (--left === 0) resolve()
        })
    })
  }
  return all
}

/** Settings and saves are small and have few neighbours. Assets are large or come in thousands. */
async function chooseCopies(walk: Walk, budget: Budget): Promise<Set<Mirrored>> {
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
  const isSmall =
    walk.linked.length === 0 && files.reduce((sum, file) => sum + costOf(file), 0) <= AUTOMATIC.smallGameBytes
  const automaticBytes = isSmall ? AUTOMATIC.smallGameBytes : AUTOMATIC.largeGameCopyBytes
  await take(
    budget.isAutomatic === true ? automaticBytes : budget.copyBytes,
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
    if (UNREADABLE.includes(codeOf(error))) return undefined
    throw error
  }
}
