// SPDX-License-Identifier: Apache-2.0
// Finds the files that both a layer and the host's folder under it have. It follows no link on either side.

import { realpathSync } from 'node:fs'
import type { Stats } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { Folder } from '../files/folder.ts'
import { readOpaque } from '../files/opaque.ts'
import { parentsOf } from '../files/snapshot.ts'

const MAX_NAMES = 100_000

/** Real paths. */
export interface LayerPlaces {
  /** One game's store, whose `files` mirrors the host's paths. */
  store: string
  /** The host's folders that the game sees under a layer. */
  folders: readonly string[]
  /** Paths in them at which the game sees something else. */
  covered: readonly string[]
  /** As for `spareBytes`. */
  freeDisk?: number | undefined
}

interface Location {
  /** On the host, encoded as in folder.ts. */
  path: string
  /** Stays the same when the game moves. */
  key: string
  /** The layer's folder, and the host's. */
  upper: Folder
  lower: Folder
}

/** Its folders are open until the next pair is asked for. */
export interface FilePair extends Location {
  name: string
  own: Stats
  host: Stats
}

/** Yields the regular files until the signal aborts. Folders that cannot be read are left out. */
export async function* filePairs(places: LayerPlaces, signal: AbortSignal): AsyncGenerator<FilePair> {
  const covered = new Set(places.covered.map(encode))
  using store = Folder.at(places.store)
  for (const [at, folder] of places.folders.entries()) {
    const path = encode(folder)
    using upper = attempt(() => store.open(...`files${path}`.split('/')))
    // Opened at once and then checked, because the folders above it need not be readable.
    using lower = attempt(() => Folder.at(folder))
    if (upper && lower && realpathSync.native(lower.place('.')) === folder)
      yield* pairsIn({ path, key: `${at}`, upper, lower }, covered, signal)
  }
}

async function* pairsIn(parent: Location, covered: ReadonlySet<string>, signal: AbortSignal): AsyncGenerator<FilePair> {
  for (const name of attempt(() => parent.upper.list(MAX_NAMES)) ?? []) {
    await setImmediate()
    if (signal.aborted) return
    const location = { ...parent, path: `${parent.path}/${name}`, key: `${parent.key}/${name}` }
    const [own, host] = [parent.upper, parent.lower].map((folder) => attempt(() => folder.stat(name)))
    if (own === undefined || host === undefined || covered.has(location.path)) continue
    if (own.isFile() && host.isFile()) yield { ...location, name, own, host }
    if (!own.isDirectory()) continue
    using upper = attempt(() => parent.upper.open(name))
    using lower = attempt(() => parent.lower.open(name))
    if (upper && lower) yield* pairsIn({ ...location, upper, lower }, covered, signal)
  }
}

function encode(path: string): string {
  return Buffer.from(path).toString('latin1')
}

/** Whether the host's file would show without the layer's: no folder above it is opaque. */
export async function showsHost(store: string, { path }: FilePair): Promise<boolean> {
  using root = Folder.at(store)
  const folders = parentsOf(`files${path}`)
  const flags = await readOpaque(root, folders)
  return flags.length === folders.length && !flags.includes(true)
}

/** A running game can remove a folder, or its permissions, at any moment. */
function attempt<T>(use: () => T): T | undefined {
  try {
    return use()
  } catch {
    return undefined
  }
}
