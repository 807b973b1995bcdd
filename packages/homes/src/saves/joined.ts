// SPDX-License-Identifier: Apache-2.0
// A game that saves directly in the home may keep `level.dat` and `region/` side by side. No path tells that from two
// games, but a session that has changed both does. Pure.

import { LOOSE_FILES, partOf } from '../files/parts.ts'
import { isLog } from '../files/rules.ts'
import { filesOf, gapsOf } from '../files/snapshot.ts'
import type { FileEntry, Omitted, Snapshot } from '../files/snapshot.ts'

export const HOME_FILES: string = `home${LOOSE_FILES}`
/** Hidden names are those of programs that keep to a folder of their own. */
const VISIBLE = /^home\/[^.]/

/** The folders directly in the home that one session has changed together with the home's loose files. */
export function joinedBySession(before: Snapshot, after: Snapshot): string[] {
  const [earlier, later] = [visibleItems(before), visibleItems(after)]
  const changed = [...earlier.values(), ...later.values()].filter(
    ({ path }) => !isSame(earlier.get(path), later.get(path)) && !isLog(path),
  )
  const parts = new Set(
    changed.flatMap((item) => partOf(item.path, 'isFolder' in item && item.isFolder === true) ?? []),
  )
  return parts.delete(HOME_FILES) ? [...parts].filter((part) => part.split('/').length === 2) : []
}

function visibleItems(snapshot: Snapshot): Map<string, FileEntry | Omitted> {
  const items = [...filesOf(snapshot.entries), ...gapsOf(snapshot)]
  return new Map(items.filter(({ path }) => VISIBLE.test(path)).map((item) => [item.path, item]))
}

/** Times come first, because a restored backup changes every stamp. */
function isSame(one: FileEntry | Omitted | undefined, other: FileEntry | Omitted | undefined): boolean {
  if (one === undefined || other === undefined) return false
  if ('type' in one && 'type' in other) return one.mtimeMs === other.mtimeMs && one.bytes === other.bytes
  return one.stamp === other.stamp
}
