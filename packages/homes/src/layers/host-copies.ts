// SPDX-License-Identifier: Apache-2.0
// Overlayfs copies a file of the host into the layer as soon as a game runs chmod on it, or opens it for writing. Such a
// copy would fill the home, count as a save, and hide the host's updates. So it is compared with its original, and gives way.

import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { rm, unlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { logFailure } from '@nestri/runtime'
import { areEqual, hashOf, isLibrary, startsProgram } from '../files/content.ts'
import { stampOf } from '../files/examine.ts'
import { OWNER_ALL } from '../files/folder.ts'
import type { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'
import { parentsOf } from '../files/snapshot.ts'
import { spareBytes } from '../space.ts'
import { forEachFile, hiddenFolders, listPairs } from './file-pairs.ts'
import type { FilePair, FolderPair, LayerPlaces } from './file-pairs.ts'
import { markSettled, markUnsettled, readOriginals, writeOriginals } from './originals.ts'
import type { KnownFile, Original, Originals } from './originals.ts'
import { seemsCopied, verdictsOf } from './verdicts.ts'
import type { Judged } from './verdicts.ts'

const DRAFT = 'original.part'
/** Going back can return the copy of an earlier version, also of a file that the layer no longer has. */
const KEPT = { versions: 4, absentFiles: 1_000 }
/** Smaller files come first, so that one huge file does not use up a short session. */
const LARGE_BYTES = 32 * 2 ** 20
/** A second write within one tick of the kernel's clock leaves a file's stamp as it is. */
const TICK_MS = 20
/** What a crash costs of a long comparison. */
const SAVE_EVERY_MS = 30_000
const CHUNK_BYTES = 256 * 1024
const PERMISSIONS = 0o777
const FAILED = "a layer may keep a copy of the game's file"

interface Comparison extends FilePair {
  name: string
  needsHash: boolean
}

/**
 * The unchanged copies in one game's layers. The caller holds the home's lock. Each method keeps a file if in doubt, can be
 * interrupted at any point, and then throws its signal's reason.
 */
export class HostCopies {
  readonly #places: LayerPlaces
  readonly #originals: Originals
  /** New buffers for gigabytes would keep the garbage collector busy. */
  readonly #chunks = { host: Buffer.allocUnsafe(CHUNK_BYTES), own: Buffer.allocUnsafe(CHUNK_BYTES) }
  #isSaved = true

  constructor(places: LayerPlaces) {
    this.#places = places
    this.#originals = readOriginals(places.store)
  }

  /** Lets the host's updates through, and copies the programs that need another mode. Call it before mounting the layers. */
  async prepare(signal: AbortSignal): Promise<void> {
    attempt(() => markUnsettled(this.#places))
    if (this.#originals.size === 0) return
    const pairs = await listPairs(this.#places, signal)
    await this.#compare(pairs, signal, (pair) => this.#hasEarlierVersion(pair))
    await this.#drop(pairs, ({ state }) => state === 'outdated', signal)
    const missing = [...this.#originals].flatMap(([key, { mode }]) => (mode === undefined ? [] : { key, mode }))
    await forEachFile(this.#places, missing, signal, async ({ mode }, folder, name) => {
      await logFailure(
        this.#copyAgain(folder, name, mode, signal),
        'a program lacks the mode that its game set',
        signal,
      )
    })
  }

  /** Compares the files that seem to be copies. The game may be running. */
  async record(signal: AbortSignal): Promise<void> {
    await this.#compare(await listPairs(this.#places, signal), signal)
  }

  /** Removes all copies, first those that are known. It needs no free space. The layers must not be mounted. */
  async settle(signal: AbortSignal): Promise<void> {
    const found = await listPairs(this.#places, signal)
    const rest = await this.#drop(found, ({ state }) => state === 'equal', signal)
    await this.#compare(rest, signal)
    this.#forgetAllBut(await this.#drop(rest, () => true, signal))
    await rm(join(this.#places.store, DRAFT), { force: true })
    markSettled(this.#places.store)
  }

  #hasEarlierVersion({ key, own, host }: FilePair): boolean {
    const versions = this.#originals.get(key)?.versions ?? []
    return versions.some(({ bytes, stamp }) => bytes === own.size && stamp !== stampOf(host))
  }

  async #compare(
    pairs: readonly FilePair[],
    signal: AbortSignal,
    isDue = (_pair: FilePair): boolean => true,
  ): Promise<void> {
    const due = pairs.filter(isDue).filter((pair) => {
      const versions = this.#originals.get(pair.key)?.versions ?? []
      const isKnown = versions.some(({ equal, different }) => [equal, different].includes(stampOf(pair.own)))
      return !isKnown && !pair.isPinned && (seemsCopied(pair) || this.#hasEarlierVersion(pair))
    })
    if (due.length === 0) return
    // Hashing is several times slower than comparing. Only a file that going back can return needs its hash.
    const unsaved = new Set(verdictsOf(pairs, this.#originals).unchecked.map(({ key }) => key))
    using _timer = setInterval(() => this.#save(), SAVE_EVERY_MS)
    using _progress = { [Symbol.dispose]: () => void this.#save() }
    for (const isLarge of [false, true]) {
      const some = due.filter(({ own }) => isLarge === own.size > LARGE_BYTES)
      // A file that is unreadable, or changes meanwhile, stays as it is.
      await forEachFile(this.#places, some, signal, async (pair, folder, name) => {
        await logFailure(
          this.#compareOne({ ...pair, name, needsHash: !unsaved.has(pair.key) }, folder, signal),
          FAILED,
          signal,
        )
      })
    }
    signal.throwIfAborted()
  }

  async #compareOne(pair: Comparison, folder: FolderPair, signal: AbortSignal): Promise<void> {
    const { key, name, own, host } = pair
    if (Date.now() - own.ctimeMs < TICK_MS) await setTimeout(TICK_MS, undefined, { signal })
    const original = await this.#findOriginal(pair, folder, signal)
    const known = this.#originals.get(key)
    if (known?.versions[0] === undefined || !isStill(folder.upper, name, own)) return
    if (original === undefined) known.versions[0].different = stampOf(own)
    else {
      original.equal = stampOf(own)
      const isNeeded = (own.mode & ~host.mode & ~original.mode & fs.constants.S_IXUSR) !== 0 && !isLibrary(name)
      const [head = Buffer.alloc(0)] = isNeeded ? folder.upper.read(name, own.size) : []
      known.mode = startsProgram(head) ? own.mode : undefined
    }
    this.#set(key, known)
  }

  /** Records the host's version, and returns the one that the layer's file equals. */
  async #findOriginal(
    pair: Comparison,
    { upper, lower }: FolderPair,
    signal: AbortSignal,
  ): Promise<Original | undefined> {
    const { key, name, own, host, needsHash } = pair
    const known: KnownFile = this.#originals.get(key) ?? { versions: [] }
    const readOwn = (): Generator<Buffer> => upper.read(name, own.size, this.#chunks.own)
    if (seemsCopied(pair)) {
      const present = known.versions.find(({ stamp }) => stamp === stampOf(host))
      const digest = needsHash && !present?.hash ? createHash('sha256') : undefined
      const isEqual = await areEqual(lower.read(name, host.size, this.#chunks.host), readOwn(), digest, signal)
      if (!isStill(lower, name, host)) throw new Error('the original changed while it was read')
      const hash = digest?.digest('hex') ?? present?.hash ?? ''
      const earlier = known.versions.filter((one) => one !== present && one.hash !== '' && one.hash !== hash)
      const newest = { ...present, stamp: stampOf(host), bytes: host.size, mode: host.mode, hash }
      known.versions = [newest, ...earlier].slice(0, KEPT.versions)
      this.#set(key, known)
      if (isEqual) return newest
    }
    if (!known.versions.some(({ bytes, hash }) => bytes === own.size && hash !== '')) return undefined
    const hash = await hashOf(readOwn(), signal)
    return known.versions.find((one) => one.hash === hash)
  }

  /** Returns the pairs that stay. */
  async #drop(pairs: readonly FilePair[], isDue: (copy: Judged) => boolean, signal: AbortSignal): Promise<FilePair[]> {
    const { copies, renewed } = verdictsOf(pairs, this.#originals)
    for (const { key, own } of renewed) this.#set(key, { versions: [], ...this.#originals.get(key), mode: own.mode })
    const isSaved = this.#save()
    const due = copies.filter((one) => isDue(one) && (isSaved || this.#originals.get(one.key)?.mode === undefined))
    await forEachFile(this.#places, due, signal, async ({ own }, { upper }, name) => {
      // After a kill, the game may outlive the launcher's lock for a moment.
      if (!isStill(upper, name, own)) return
      upper.allowWriting()
      // Freeing gigabytes takes a while.
      if (own.size > LARGE_BYTES) await unlink(upper.place(name))
      else fs.unlinkSync(upper.place(name))
    })
    await this.#removeEmptyFolders(due, signal)
    const dropped = new Set(due.map(({ key }) => key))
    return pairs.filter(({ key }) => !dropped.has(key))
  }

  /** Overlayfs has also copied the folders above each file. Those of a program stay, for its next copy. */
  async #removeEmptyFolders(dropped: readonly FilePair[], signal: AbortSignal): Promise<void> {
    const needed = new Set(
      [...this.#originals].flatMap(([key, { mode }]) => (mode === undefined ? [] : parentsOf(key))),
    )
    const keys = [...new Set(dropped.flatMap(({ key }) => parentsOf(key).slice(0, -1)))]
    const folders = keys.filter((key) => !needed.has(key)).map((key) => ({ key }))
    folders.sort((a, b) => dirname(b.key).length - dirname(a.key).length)
    await forEachFile(this.#places, folders, signal, async (_, { upper, lower }, name) => {
      const addedMode = (upper.stat(name)?.mode ?? 0) & ~(lower.stat(name)?.mode ?? 0) & OWNER_ALL
      if (addedMode === 0) attempt(() => fs.rmdirSync(upper.place(name)))
    })
  }

  async #copyAgain({ upper, lower, path }: FolderPair, name: string, mode: number, signal: AbortSignal): Promise<void> {
    const { store, freeDisk, covered } = this.#places
    const host = lower.stat(name)
    if (host?.isFile() !== true || upper.stat(name) !== undefined || (mode & ~host.mode & OWNER_ALL) === 0) return
    const isCovered = covered.includes(Buffer.from(`${path}/${name}`, 'latin1').toString())
    if (isCovered || (await hiddenFolders(store, [path])).size > 0) return
    if (host.size > spareBytes(store, freeDisk)) throw new Error('the disk is too full for a copy of it')
    const draft = join(store, DRAFT)
    try {
      await writeFile(draft, lower.read(name, host.size), { signal, flush: true })
      fs.chmodSync(draft, mode & PERMISSIONS)
      fs.utimesSync(draft, host.atime, host.mtime)
      upper.allowWriting()
      fs.renameSync(draft, upper.place(name))
    } finally {
      fs.rmSync(draft, { force: true })
    }
  }

  /** Keeps the record small after `chmod -R`. */
  #forgetAllBut(pairs: readonly FilePair[]): void {
    const present = new Set(pairs.map(({ key }) => key))
    const absent = [...this.#originals]
      .filter(([key, { mode, versions }]) => !present.has(key) && mode === undefined && !versions[0]?.different)
      .sort(([, a], [, b]) => (b.versions[0]?.bytes ?? 0) - (a.versions[0]?.bytes ?? 0))
    for (const [key] of absent.slice(KEPT.absentFiles)) this.#originals.delete(key)
    this.#isSaved &&= absent.length <= KEPT.absentFiles
    this.#save()
  }

  #set(key: string, known: KnownFile): void {
    this.#originals.set(key, known)
    this.#isSaved = false
  }

  /** Returns false on a full disk. */
  #save(): boolean {
    if (this.#isSaved) return true
    attempt(() => {
      writeOriginals(this.#places.store, this.#originals)
      this.#isSaved = true
    })
    return this.#isSaved
  }
}

function isStill(folder: Folder, name: string, before: fs.Stats): boolean {
  const now = folder.stat(name)
  return now !== undefined && stampOf(now) === stampOf(before)
}
