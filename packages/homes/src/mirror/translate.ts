// SPDX-License-Identifier: Apache-2.0
// Moves what games have saved beside their files between a machine's layers and a volume's mirrors. Pure.

import { asLayerPath, BESIDE_FOLDER } from '../files/rules.ts'
import { isAllowed, withParents } from '../files/snapshot.ts'
import type { Snapshot } from '../files/snapshot.ts'
import type { HomePlaces } from '../files/tree.ts'

const MIRRORS = `home/${BESIDE_FOLDER}`

/** The snapshot as this kind of home keeps it. The host's files that a game had deleted on the other kind come back. */
export function translated(snapshot: Snapshot, { layers }: HomePlaces): Snapshot {
  const rename = layers === undefined ? (path: string) => path.replace(/^layers(?=\/|$)/, MIRRORS) : asLayerPath
  const all = [...snapshot.entries, ...snapshot.leftOut]
  const foreign = all.filter(({ path }) => rename(path) !== path)
  // A machine's snapshot has layers. Its game may have made a folder of the other name, too.
  const isOwn = layers !== undefined && all.some(({ path }) => path.startsWith('layers/'))
  if (foreign.length === 0 || isOwn) return snapshot
  const entries = snapshot.entries.flatMap((entry) => {
    const moved = { ...entry, path: rename(entry.path), ...(entry.type === 'folder' && { isOpaque: false }) }
    return entry.path !== MIRRORS && (moved.path === entry.path || isAllowed(moved)) ? [moved] : []
  })
  const leftOut = snapshot.leftOut.map((one) => ({ ...one, path: rename(one.path) }))
  return { ...snapshot, entries: withParents(entries), leftOut }
}
