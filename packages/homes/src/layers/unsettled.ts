// SPDX-License-Identifier: Apache-2.0
// Comparing gigabytes can outlast a session. Until that is done, the game's layer is unsettled: it may have copies of the
// host's files, which are no saves. This finishes the work for a home, and tells scans and backups what to pass over.

import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { logFailure } from '@nestri/runtime'
import { stampOf } from '../files/examine.ts'
import { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'
import type { Omitted, Snapshot } from '../files/snapshot.ts'
import type { HomePlaces } from '../files/tree.ts'
import { listPairs } from './file-pairs.ts'
import type { LayerPlaces } from './file-pairs.ts'
import { HostCopies } from './host-copies.ts'
import { readOriginals, readUnsettled } from './originals.ts'
import { verdictsOf } from './verdicts.ts'
import type { Judged } from './verdicts.ts'

type Places = Pick<HomePlaces, 'layers'>

function unsettledLayers({ layers }: Places): LayerPlaces[] {
  if (layers === undefined) return []
  return attempt(() => readdirSync(layers))?.flatMap((game) => readUnsettled(join(layers, game)) ?? []) ?? []
}

/** Whether `settleLayers` has work, or a session is running. */
export function isUnsettled(places: Places): boolean {
  return unsettledLayers(places).length > 0
}

/** Removes the copies from all layers of a home, whose lock the caller holds. It throws only the signal's reason. */
export async function settleLayers(places: Places, signal: AbortSignal): Promise<void> {
  const settle = async (layer: LayerPlaces): Promise<void> => {
    using store = Folder.at(layer.store)
    // After a crash, overlayfs may have left half a copy there.
    await store.remove('work')
    await new HostCopies(layer).settle(signal)
  }
  for (const layer of unsettledLayers(places)) {
    await logFailure(settle(layer), "a layer keeps unchanged copies of the game's files", signal)
    signal.throwIfAborted()
  }
}

/**
 * The copies that a home's layers still have, largest first. It reads no content, and a game may be running. Known ones are
 * `installed`. Those that have not been compared are gaps, so that a changed file is never lost unnoticed.
 */
export async function findHostCopies(places: Places, signal: AbortSignal): Promise<Omitted[]> {
  const found: { bytes: number; item: Omitted }[] = []
  const addAll = async (layer: LayerPlaces): Promise<void> => {
    const { copies, unchecked } = verdictsOf(await listPairs(layer, signal), readOriginals(layer.store))
    const game = Buffer.from(basename(layer.store)).toString('latin1')
    const add = ({ path, own }: Judged, reason: Omitted['reason']): void => {
      const item = { path: `layers/${game}/files${path}`, reason, stamp: stampOf(own), isFolder: false }
      found.push({ bytes: own.size, item: { ...item, isHostCopy: true } })
    }
    for (const copy of copies) add(copy, 'installed')
    for (const copy of unchecked) add(copy, 'limit')
  }
  for (const layer of unsettledLayers(places))
    await logFailure(addAll(layer), "unchanged copies of a game's files count as saves", signal)
  signal.throwIfAborted()
  return found.sort((a, b) => b.bytes - a.bytes).map(({ item }) => item)
}

/**
 * A copy of the saves without its mentions of the host's files, which going back would otherwise leave as they are now.
 * @param present a scan of the settled home
 */
export function withoutHostCopies(copy: Snapshot, present: Snapshot, { layers }: Places): Snapshot {
  const games = new Set(
    copy.leftOut.flatMap(({ path, stamp }) => (stamp && /^layers\/([^/]+)\//.exec(path)?.[1]) || []),
  )
  if (layers === undefined || games.size === 0) return copy
  const versions = [...games]
    .flatMap((game) => [...readOriginals(join(layers, game)).values()])
    .flatMap((known) => known.versions)
  // chmod changes the rest of a stamp at every start.
  const inodeOf = (stamp = ''): string => stamp.replace(/ .* /, ' ')
  const equal = new Set(versions.flatMap((one) => one.equal ?? []))
  const different = new Set(versions.flatMap((one) => (one.different === undefined ? [] : inodeOf(one.different))))
  const paths = new Set([...present.entries, ...present.leftOut].map(({ path }) => path))
  const wasCopy = ({ path, reason, stamp = '', isHostCopy }: Omitted): boolean =>
    equal.has(stamp) ||
    (isHostCopy === true && (reason === 'installed' || (!paths.has(path) && !different.has(inodeOf(stamp)))))
  return { ...copy, leftOut: copy.leftOut.filter((item) => !wasCopy(item)) }
}
