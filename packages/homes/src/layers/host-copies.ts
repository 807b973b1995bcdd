// SPDX-License-Identifier: Apache-2.0
// Overlayfs copies a file of the host into the layer as soon as a game runs chmod on it, or opens it for writing. Such a
// copy would hide the host's updates. So the original's hash is recorded, and a copy that still has it gives way.

import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { logFailure, replaceFileSync } from '@nestri/runtime'
import * as v from 'valibot'
import { stampOf } from '../files/examine.ts'
import type { Folder } from '../files/folder.ts'
import { isLog } from '../files/rules.ts'
import { spareBytes } from '../space.ts'
import { filePairs, showsHost } from './file-pairs.ts'
import type { FilePair, LayerPlaces } from './file-pairs.ts'

/** In the store. Neither a game nor an upload can write it. */
const RECORD = 'originals.json'
const DRAFT = 'original.part'
/** Going back can return the copy of an earlier version. */
const VERSIONS_KEPT = 4
/** Smaller files come first, so that one huge file does not use up a short session. */
const LARGE_BYTES = 32 * 2 ** 20
/** Backups keep whole seconds. */
const SAME_TIME_MS = 1_000
const EXECUTABLE = 0o111
const PERMISSIONS = 0o777
const MAX_NAME_BYTES = 255

const originalSchema = v.object({ stamp: v.string(), bytes: v.number(), mode: v.number(), hash: v.string() })
const recordSchema = v.pipe(v.string(), v.parseJson(), v.array(v.tuple([v.string(), v.array(originalSchema)])))
type Original = v.InferOutput<typeof originalSchema>

/** The unchanged copies in one game's layers. Each method stops early when its signal aborts, and keeps a file if in doubt. */
export class HostCopies {
  readonly #places: LayerPlaces
  /** By the key of the pair, newest first. */
  readonly #originals: Map<string, Original[]>

  constructor(places: LayerPlaces) {
    this.#places = places
    const file = join(places.store, RECORD)
    const stored = v.safeParse(recordSchema, fs.existsSync(file) && fs.readFileSync(file, 'utf8'))
    this.#originals = new Map(stored.success ? stored.output : [])
  }

  /** Hashes the host's files of which the layer seems to have a copy. The game may be running. */
  async record(signal: AbortSignal): Promise<void> {
    const before = JSON.stringify([...this.#originals])
    await this.#forEach(signal, async (pair) => {
      const { key, name, lower, host } = pair
      const known = this.#originals.get(key) ?? []
      if (!seemsCopied(pair) || known[0]?.stamp === stampOf(host)) return
      const hash = await hashOf(lower.read(name, host.size), signal)
      const original = { stamp: stampOf(host), bytes: host.size, mode: host.mode, hash }
      this.#originals.set(key, [original, ...known.filter((one) => one.hash !== hash)].slice(0, VERSIONS_KEPT))
    })
    const after = JSON.stringify([...this.#originals])
    if (after !== before) replaceFileSync(join(this.#places.store, RECORD), after)
  }

  /** Removes the copies that equal the host's present files in content and mode. The layers must not be mounted. */
  async dropEqual(signal: AbortSignal): Promise<void> {
    await this.#giveWay(
      signal,
      ({ stamp }, pair) => stamp === stampOf(pair.host) && pair.own.mode === pair.host.mode && seemsCopied(pair),
    )
  }

  /**
   * Lets the host's updates through. A copy whose mode the game has changed gets the new content with that mode, because
   * a script may run chmod only once. The layers must not be mounted.
   */
  async followUpdates(signal: AbortSignal): Promise<void> {
    await this.#giveWay(signal, ({ stamp }, { host }) => stamp !== stampOf(host))
  }

  async #giveWay(signal: AbortSignal, isDue: (original: Original, pair: FilePair) => boolean): Promise<void> {
    if (this.#originals.size === 0) return
    const withSaves = await this.#foldersWithSaves(signal)
    const shown = new Map<Folder, boolean>()
    await this.#forEach(signal, async (pair) => {
      const { key, name, upper, own, host } = pair
      const due = this.#originals.get(key)?.filter((one) => one.bytes === own.size && isDue(one, pair)) ?? []
      if (due.length === 0 || isPartOfSave(pair, withSaves)) return
      const hash = await hashOf(upper.read(name, own.size), signal)
      const original = due.find((one) => one.hash === hash)
      if (original === undefined) return
      if (!shown.has(upper)) shown.set(upper, await showsHost(this.#places.store, pair))
      if (shown.get(upper) !== true) return
      if (own.mode === host.mode || own.mode === original.mode) fs.unlinkSync(upper.place(name))
      else await this.#copyAgain(pair, signal)
    })
  }

  /** The keys of the folders in which the game has changed a file of the host's. */
  async #foldersWithSaves(signal: AbortSignal): Promise<Set<string>> {
    const changed = new Set<string>()
    await this.#forEach(signal, async ({ key, name, upper, own, host }) => {
      if (isLog(key) || (own.size === host.size && Math.abs(own.mtimeMs - host.mtimeMs) < SAME_TIME_MS)) return
      changed.add(key)
      const hashes = this.#originals.get(key)?.flatMap(({ bytes, hash }) => (bytes === own.size ? hash : [])) ?? []
      if (hashes.length > 0 && hashes.includes(await hashOf(upper.read(name, own.size), signal))) changed.delete(key)
    })
    return new Set([...changed].map((key) => dirname(key)))
  }

  async #copyAgain({ name, upper, lower, own, host }: FilePair, signal: AbortSignal): Promise<void> {
    if (host.size > spareBytes(this.#places.store, this.#places.freeDisk)) return
    const draft = join(this.#places.store, DRAFT)
    try {
      await writeFile(draft, lower.read(name, host.size), { signal, flush: true })
      fs.chmodSync(draft, own.mode & PERMISSIONS)
      fs.utimesSync(draft, host.atime, host.mtime)
      fs.renameSync(draft, upper.place(name))
    } finally {
      fs.rmSync(draft, { force: true })
    }
  }

  async #forEach(signal: AbortSignal, use: (pair: FilePair) => Promise<void>): Promise<void> {
    for (const isLarge of [false, true]) {
      for await (const pair of filePairs(this.#places, signal)) {
        // A file that is unreadable, or changes meanwhile, stays as it is.
        if (isLarge === pair.own.size > LARGE_BYTES)
          await logFailure(use(pair), "a file in a layer may hide the game's update", signal)
      }
    }
  }
}

/** Overlayfs keeps the time. Data with another time was written by the game, and is a save even if the host has the same. */
function seemsCopied({ own, host }: FilePair): boolean {
  return (
    own.size === host.size && (Math.abs(own.mtimeMs - host.mtimeMs) < SAME_TIME_MS || (own.mode & EXECUTABLE) !== 0)
  )
}

/** Unchanged data may belong to a changed file beside it, or to a journal, which fits no other version. */
function isPartOfSave({ key, name, upper, own }: FilePair, withSaves: ReadonlySet<string>): boolean {
  if ((own.mode & EXECUTABLE) === 0 && withSaves.has(dirname(key))) return true
  return own.nlink > 1 || hasJournal(upper, name)
}

/** Whether a database has changes in a file beside it. */
export function hasJournal(folder: Folder, name: string): boolean {
  const journals = [`${name}-wal`, `${name}-journal`].filter(({ length }) => length <= MAX_NAME_BYTES)
  return journals.some((journal) => (folder.stat(journal)?.size ?? 0) > 0)
}

/** The SHA-256 of a content. Other work runs between its chunks. */
export async function hashOf(chunks: Iterable<Buffer>, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256')
  for (const chunk of chunks) {
    hash.update(chunk)
    await setImmediate(undefined, { signal })
  }
  return hash.digest('hex')
}
