// SPDX-License-Identifier: Apache-2.0
// Reads one game's folder within a budget, and follows no link out of it. Paths are relative to that folder, which is ''.

import { lstat, opendir, realpath, stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { folded } from '../read/text.ts'
import { Disk } from '../roms/disk.ts'
import type { Stamps } from '../roms/disk.ts'

/** Each folder may use half of what is left, so that a folder of assets does not crowd out the next one. */
const NAME_BUDGET = 10_000
const MIN_NAMES_PER_FOLDER = 32
const MAX_FOLDERS = 256
const MAX_PATH_DEPTH = 32

export interface Entries {
  path: string
  /** Sorted, with the links to files of this game. */
  files: string[]
  /** Sorted, without links. */
  folders: string[]
  isComplete: boolean
}

export class GameFolder {
  /** Absolute, and without links. */
  readonly root: string
  /** What has been read so far. */
  readonly cost: { folders: number; names: number } = { folders: 0, names: 0 }
  /** The first error of a folder that exists and cannot be listed. */
  failure: unknown
  readonly #disk = new Disk()
  readonly #entries = new Map<string, Entries>()

  constructor(root: string) {
    this.root = root
  }

  get stamps(): Stamps {
    return this.#disk.stamps
  }

  /** The absolute path of something that `list` or `find` has returned. A later change of it shows in `stamps`. */
  async use(path: string): Promise<string> {
    const file = posix.join(this.root, path)
    await this.#disk.watch(file)
    return file
  }

  /** A folder that cannot be read, or is beyond the budget, has no entries. */
  async list(path: string): Promise<Entries> {
    const known = this.#entries.get(path)
    if (known !== undefined) return known
    const entries: Entries = { path, files: [], folders: [], isComplete: false }
    this.#entries.set(path, entries)
    if (this.cost.folders < MAX_FOLDERS) await this.#read(entries).catch((error: unknown) => (this.failure ??= error))
    entries.files.sort()
    entries.folders.sort()
    return entries
  }

  /**
   * Looks up a path as Windows would: with either slash, and in any case.
   * @param from the folder from which `written` counts
   * @returns the path as it is on the disk, or undefined if it is missing, absolute or leads out of the game's folder
   */
  async find(written: string, kind: 'files' | 'folders', from = ''): Promise<string | undefined> {
    const slashed = written.replaceAll('\\', '/')
    const names = posix
      .join(from, slashed)
      .split('/')
      .filter((name) => name !== '' && name !== '.')
    if (/^(\/|[a-z]:\/)|\p{Cc}/iu.test(slashed) || names.includes('..') || names.length > MAX_PATH_DEPTH)
      return undefined
    if (names.length === 0) return kind === 'folders' ? '' : undefined
    let path = ''
    for (const [at, wanted] of names.entries()) {
      const name = await this.#named(await this.list(path), wanted, at === names.length - 1 ? kind : 'folders')
      if (name === undefined) return undefined
      path = posix.join(path, name)
    }
    return path
  }

  /** The listing decides first, because an SMB share opens a name in any case and a pod's mirror does not. */
  async #named(entries: Entries, wanted: string, kind: 'files' | 'folders'): Promise<string | undefined> {
    if (entries[kind].includes(wanted)) return wanted
    const key = folded(wanted)
    const listed = entries[kind].find((name) => folded(name) === key)
    if (listed !== undefined || entries.isComplete) return listed
    const stats = await lstat(posix.join(this.root, entries.path, wanted)).catch(() => undefined)
    return (kind === 'files' ? stats?.isFile() : stats?.isDirectory()) ? wanted : undefined
  }

  async #read(entries: Entries): Promise<void> {
    const folder = await this.use(entries.path)
    let left = Math.max(MIN_NAMES_PER_FOLDER, (NAME_BUDGET - this.cost.names) / 2)
    this.cost.folders++
    for await (const entry of await opendir(folder, { bufferSize: 128 })) {
      if (left-- <= 0) return
      this.cost.names++
      if (/[\p{Cc}\ufffd]/u.test(entry.name)) continue
      if (entry.isDirectory()) entries.folders.push(entry.name)
      else if (entry.isFile() || (entry.isSymbolicLink() && (await this.#isOwnFile(`${folder}/${entry.name}`))))
        entries.files.push(entry.name)
    }
    entries.isComplete = true
  }

  async #isOwnFile(link: string): Promise<boolean> {
    try {
      const real = await realpath(link)
      return isWithin(this.root, real) && (await stat(real)).isFile()
    } catch {
      return false
    }
  }
}
