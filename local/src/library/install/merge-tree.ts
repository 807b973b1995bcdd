// SPDX-License-Identifier: Apache-2.0
// Moves what an installer or an archive has left into a folder of ours. None of it is trusted. As in `Folder`, names are
// Latin-1 strings with one character for each byte.

import fs from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { takeBreak } from '@nestri/collections'
import { onDisk, spareBytes } from '@nestri/homes'
import type { Folder } from '@nestri/homes'
import { removeTree } from './remove-tree.ts'

export const MAX_FILES = 1_000_000
const MAX_DEPTH = 64
const BLOCK_BYTES = 512
/** A cluster reads the result as another user. */
const [PROGRAM_MODE, DATA_MODE] = [0o755, 0o644]
const EXECUTABLE = 0o111

export interface MergeOptions {
  /** As `--limit free-disk`. */
  freeDisk: number | undefined
  signal: AbortSignal
  /** Whether a name also replaces one that differs in case, as on Windows. */
  foldsCase?: boolean
  /** Gets each path below the source. */
  isSkipped?: (path: string) => boolean
  /** Whether Linux programs and scripts become executable. Zips often lose that mode. */
  findsPrograms?: boolean
}

interface Merge extends MergeOptions {
  entries: number
  files: number
  /** What the holes of sparse files would take in a copy. */
  holeBytes: number
}

/**
 * Replaces entries of `to`, and never writes into its files. It leaves out devices, pipes, and links that could lead out
 * of `from`. Returns the number of files and links that it has moved.
 * @throws with a sentence for the host, or the signal's reason. Both folders are then partly changed
 */
export async function mergeTree(from: Folder, to: Folder, options: MergeOptions): Promise<number> {
  const merge = { ...options, entries: 0, files: 0, holeBytes: 0 }
  await mergeFolder(from, to, [], merge)
  requireRoom(to.path, merge.holeBytes, options.freeDisk)
  return merge.files
}

/** @throws with a sentence for the host unless the disk keeps its reserve with `bytes` more */
export function requireRoom(folder: string, bytes: number, freeDisk: number | undefined): void {
  if (bytes >= spareBytes(folder, freeDisk))
    throw new Error('it does not fit on the disk, which keeps a reserve for saved games')
}

/**
 * Opens a folder below `root`, and makes the missing ones. A file in the way is replaced.
 * @throws if the path leads through a link
 */
export function makeFolders(root: Folder, [name, ...below]: readonly string[]): Folder {
  if (name === undefined) return root.open()
  if (root.stat(name)?.isSymbolicLink()) throw new Error(`it would write through the link ${textOf(name)}`)
  const isNew = root.stat(name)?.isDirectory() !== true
  root.allowWriting()
  using folder = root.make(name)
  if (isNew) fs.chmodSync(folder.path, PROGRAM_MODE)
  return makeFolders(folder, below)
}

/** Opens an untrusted folder, which may lack permissions. Undefined if a part of the path is missing or is no folder. */
export function openBelow(root: Folder, [name, ...below]: readonly string[]): Folder | undefined {
  if (name === undefined) return root.open()
  const stats = root.stat(name)
  if (stats?.isDirectory() !== true) return undefined
  if ((stats.mode & 0o700) !== 0o700) fs.chmodSync(root.place(name), stats.mode | 0o700)
  using folder = root.open(name)
  return openBelow(folder, below)
}

/** Removes a file, link or tree, if it exists. */
export async function removeEntry(folder: Folder, name: string): Promise<void> {
  const stats = folder.stat(name)
  if (stats === undefined) return
  folder.allowWriting()
  if (!stats.isDirectory()) return fs.unlinkSync(folder.place(name))
  {
    using inner = openBelow(folder, [name])
    // Another process reaches the folder by this path, whatever its name.
    if (inner !== undefined) await removeTree(`${inner.path.replace('self', `${process.pid}`)}/`, { keepsTop: true })
  }
  fs.rmdirSync(folder.place(name))
}

/** Makes a new file, because the present one may be a hard link to that of the game as it was. */
export async function replaceEntry(folder: Folder, name: string, content: string | Buffer): Promise<void> {
  await removeEntry(folder, name)
  folder.allowWriting()
  fs.writeFileSync(folder.place(name), content, { flag: 'wx' })
  fs.chmodSync(folder.place(name), DATA_MODE)
}

/** A name as people read it. */
export function textOf(name: string): string {
  return Buffer.from(name, 'latin1').toString()
}

/** The opposite of `textOf`. */
export function nameOf(text: string): string {
  return Buffer.from(text).toString('latin1')
}

/** Equal for names that differ only in case. Names that are not UTF-8 stay apart. */
export function foldedName(name: string): string {
  const text = textOf(name)
  return text.includes('\uFFFD') ? name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()) : text.toLowerCase()
}

async function mergeFolder(from: Folder, to: Folder, parents: readonly string[], merge: Merge): Promise<void> {
  if (parents.length > MAX_DEPTH) throw new Error(`it has more than ${MAX_DEPTH} levels of folders`)
  const present = new Map(merge.foldsCase ? to.list(MAX_FILES).map((name) => [foldedName(name), name]) : [])
  to.allowWriting()
  for (const name of from.list(MAX_FILES + 1).sort()) {
    await takeBreak()
    merge.signal.throwIfAborted()
    if (++merge.entries > MAX_FILES) throw new Error(`it has more than ${MAX_FILES} files`)
    const path = [...parents, name]
    if (merge.isSkipped?.(path.join('/'))) continue
    const target = to.stat(name) === undefined ? (present.get(foldedName(name)) ?? name) : name
    using inner = openBelow(from, [name])
    if (inner !== undefined) {
      using made = makeFolders(to, [target])
      await mergeFolder(inner, made, path, merge)
    } else if (from.stat(name)?.isFile() || staysInside(from, name, parents.length)) {
      await removeEntry(to, target)
      await moveFile(from.place(name), to.place(target), to, merge)
      merge.files++
    }
  }
}

/** After a name, `..` could follow another link and so climb further than it seems. */
function staysInside(folder: Folder, name: string, depth: number): boolean {
  if (folder.stat(name)?.isSymbolicLink() !== true) return false
  const target = fs.readlinkSync(folder.place(name), 'latin1')
  const steps = target.split('/').filter((step) => step !== '' && step !== '.')
  const ups = steps.lastIndexOf('..') + 1
  return !target.startsWith('/') && ups <= depth && steps.slice(0, ups).every((step) => step === '..')
}

async function moveFile(from: Buffer, to: Buffer, folder: Folder, merge: Merge): Promise<void> {
  const stats = fs.lstatSync(from)
  if (stats.isSymbolicLink()) return fs.symlinkSync(fs.readlinkSync(from, 'buffer'), to)
  // Root's sandbox runs as nobody.
  if (process.getuid?.() === 0 && stats.uid !== 0) fs.chownSync(from, 0, 0)
  fs.chmodSync(from, (stats.mode & EXECUTABLE) === 0 ? DATA_MODE : PROGRAM_MODE)
  if (merge.findsPrograms && isProgram(from)) fs.chmodSync(from, PROGRAM_MODE)
  try {
    fs.renameSync(from, to)
    merge.holeBytes += Math.max(0, stats.size - stats.blocks * BLOCK_BYTES)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error
    requireRoom(folder.path, onDisk(stats.size), merge.freeDisk)
    await copyFile(from, to, fs.constants.COPYFILE_EXCL)
    fs.utimesSync(to, stats.atime, stats.mtime)
    fs.unlinkSync(from)
  }
}

function isProgram(file: Buffer): boolean {
  using stack = new DisposableStack()
  const start = Buffer.alloc(4)
  fs.readSync(stack.adopt(fs.openSync(file, 'r'), fs.closeSync), start)
  const text = start.toString('latin1')
  return text === '\x7fELF' || /^#! ?\//.test(text)
}
