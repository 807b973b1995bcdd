// SPDX-License-Identifier: Apache-2.0
// Finds what a glob names below a folder that a game has written. It follows no link, and its work has a limit.

import type { Stats } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import type { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'

/** For one glob. */
const MAX_LOOKS = 10_000
const MAX_DEPTH = 32
/** On one machine, the portal runs in the same process. */
const LOOKS_PER_TURN = 200

export interface Glob {
  /** `*` and `?` match within a name, and a part `**` any number of folders. */
  parts: readonly string[]
  ignoresCase: boolean
  /** Whether an entry of the top folder is left alone. */
  isHidden?: (name: string) => boolean
}

/** Anything but a folder. */
export interface Found {
  /** Names as `Folder` takes them. */
  path: string[]
  stats: Stats
}

/** A glob whose last part is the plain name of a folder finds all files below it. */
export async function findFiles(top: Folder, glob: Glob): Promise<{ found: Found[]; isComplete: boolean }> {
  const search = new Search(glob)
  const parts = glob.parts.filter((part) => part !== '' && part !== '.')
  if (!parts.includes('..')) await search.visit(top, [], parts.length === 0 ? ['**'] : parts)
  return search
}

class Search {
  readonly found: Found[] = []
  isComplete = true
  readonly #glob: Glob
  #looks = 0

  constructor(glob: Glob) {
    this.#glob = glob
  }

  async visit(folder: Folder, path: string[], parts: readonly string[]): Promise<void> {
    const [part = '', ...rest] = parts
    if (part === '**') await this.visit(folder, path, rest.length === 0 ? ['*'] : rest)
    const isLast = rest.length === 0 && part !== '**'
    const below = partsBelow(parts)
    for await (const name of this.#matchingNames(folder, part)) {
      if (path.length === 0 && this.#glob.isHidden?.(name)) continue
      const stats = attempt(() => folder.stat(name))
      if (stats?.isDirectory() === false && isLast) this.found.push({ path: [...path, name], stats })
      if (stats?.isDirectory() && below.length > 0) await this.#enter(folder, [...path, name], below)
    }
  }

  async #enter(parent: Folder, path: string[], parts: readonly string[]): Promise<void> {
    if (path.length > MAX_DEPTH) return void (this.isComplete = false)
    using folder = attempt(() => parent.open(path.at(-1)))
    if (folder !== undefined) await this.visit(folder, path, parts)
  }

  /** A plain name needs no listing, so any number of other files cannot hide it. */
  async *#matchingNames(folder: Folder, part: string): AsyncGenerator<string> {
    const { ignoresCase } = this.#glob
    const mostNames = Math.max(0, MAX_LOOKS - this.#looks) + 1
    const names = isPlain(part) && !ignoresCase ? [encode(part)] : attempt(() => folder.list(mostNames))
    for (const name of names ?? []) {
      if (++this.#looks > MAX_LOOKS) return void (this.isComplete = false)
      if (this.#looks % LOOKS_PER_TURN === 0) await setImmediate()
      if (matches(part, decode(name), ignoresCase)) yield name
    }
  }
}

/** What is left to match in a folder that the first part has matched. */
function partsBelow(parts: readonly string[]): readonly string[] {
  const [part = '', ...rest] = parts
  if (part === '**') return parts
  return rest.length === 0 && isPlain(part) ? ['**'] : rest
}

function isPlain(part: string): boolean {
  return !/[*?]/.test(part)
}

/** A regular expression could take for ever, and a game's files may bring the glob. */
function matches(part: string, name: string, ignoresCase: boolean): boolean {
  const [wanted = [], given = []] = [part, name].map((text) => Array.from(ignoresCase ? text.toLowerCase() : text))
  let [at, inName] = [0, 0]
  let star: { at: number; inName: number } | undefined
  while (inName < given.length) {
    if (wanted[at] === '*') star = { at: ++at, inName }
    else if (wanted[at] === '?' || wanted[at] === given[inName]) [at, inName] = [at + 1, inName + 1]
    else if (star === undefined) return false
    else [at, inName] = [star.at, ++star.inName]
  }
  return wanted.slice(at).every((char) => char === '*')
}

/** A name as `Folder` takes it. */
export function encode(name: string): string {
  return Buffer.from(name).toString('latin1')
}

/** The reverse of `encode`. */
export function decode(name: string): string {
  return Buffer.from(name, 'latin1').toString()
}
