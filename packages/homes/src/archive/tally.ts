// SPDX-License-Identifier: Apache-2.0
// Checks an archive's members by their announced names and sizes, before any content is read. Pure.

import { formatBytes, SAVES_LIMITS } from '@nestri/protocol/library'
import type { SavesLimits } from '@nestri/protocol/library'
import { overLimit, refusal } from '../files/problems.ts'
import { checkLimits, MAX_PATH_BYTES } from '../files/snapshot.ts'
import { onDisk } from '../space.ts'
import { CLUTTER, LIST_FILE, plainName } from './format.ts'

/** Escapes triple a name, and a wrapping folder adds to it. */
const MAX_NAME_CHARS = 4 * MAX_PATH_BYTES
/** macOS adds a member for each file and folder. */
const MEMBERS_PER_FILE = 3
/** `home`, `layers` and wrapping folders. */
const EXTRA_FOLDERS = 8
/** For the list and the clutter, and again for all names, at the default number of files. */
const EXTRA_BYTES = 32 * 1024 * 1024

export class Tally {
  /** What the members take in the store. */
  diskBytes = 0
  readonly #limits: SavesLimits
  readonly #names = new Set<string>()
  readonly #sums = { members: 0, bytes: 0, extraBytes: 0, nameChars: 0 }

  constructor(limits: SavesLimits) {
    this.#limits = limits
  }

  /** @throws {NestriError} if an archive of this many members must be over the limit */
  checkCount(members: number): void {
    checkLimits(members / MEMBERS_PER_FILE - EXTRA_FOLDERS, 0, this.#limits)
  }

  /** A fast first look at all members, which refuses nearly every archive over a limit. `add` has the last word. */
  estimate(members: Iterable<[path: string, bytes: number]>): void {
    let [count, total] = [0, 0]
    for (const [path, bytes] of members) {
      if (isExtra(path.replaceAll('\\', '/'))) continue
      this.#checkFile(path, bytes)
      checkLimits(++count - EXTRA_FOLDERS, (total += bytes), this.#limits)
    }
  }

  /** @throws {NestriError} if the member leads outside, or takes the archive over a limit */
  add(path: string, bytes: number, target = ''): void {
    const [sums, limits] = [this.#sums, this.#limits]
    const extra = EXTRA_BYTES * Math.ceil(limits.files / SAVES_LIMITS.files)
    sums.nameChars += path.length + target.length
    if (path.length > MAX_NAME_CHARS || sums.nameChars > extra) throw refusal('the names in the archive are too long')
    if (/^([/\\]|[a-z]:)|(^|[/\\])\.\.([/\\]|$)/i.test(path)) throw refusal(`${path} leads outside the saved games`)
    this.checkCount(++sums.members)
    this.diskBytes += bytes && onDisk(bytes)
    const name = plainName(path)
    if (isExtra(name)) {
      if ((sums.extraBytes += bytes) > extra) throw refusal(`${path} is too large`)
      return
    }
    this.#checkFile(path, bytes)
    // Folders count, also those that have no member of their own.
    for (let end = name.length; end > 0 && !this.#names.has(name.slice(0, end)); end = name.lastIndexOf('/', end - 1))
      this.#names.add(name.slice(0, end))
    sums.bytes += bytes
    checkLimits(this.#names.size - EXTRA_FOLDERS, sums.bytes, limits)
  }

  #checkFile(path: string, bytes: number): void {
    const { fileBytes } = this.#limits
    if (bytes > fileBytes) throw overLimit(`${path.slice(0, MAX_NAME_CHARS)} is larger than ${formatBytes(fileBytes)}`)
  }
}

function isExtra(name: string): boolean {
  return name.endsWith(LIST_FILE) || CLUTTER.test(name)
}
