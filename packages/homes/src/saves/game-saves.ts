// SPDX-License-Identifier: Apache-2.0
// Joins the parts of a home into games' saves, which change whole or not at all (ADR 35). Pure.

import { basename, dirname, join } from 'node:path'
import { isShared, LOOSE_FILES, partOf } from '../files/parts.ts'
import { gapsOf, shown } from '../files/snapshot.ts'
import type { Entry, Omitted, Snapshot } from '../files/snapshot.ts'
import { HOME_FILES } from './joined.ts'

/** What one snapshot has of a save. */
export interface Side {
  entries: Entry[]
  gaps: Omitted[]
}

export interface GameSave {
  parts: string[]
  present: Side
  wanted: Side
}

const NOTHING: Snapshot = { entries: [], leftOut: [] }
const MAX_NAMED = { parts: 3, files: 2 }

/** Every entry and gap of both snapshots is in just one save, except for the shared folders themselves. */
export function gameSaves(present: Snapshot, wanted: Snapshot = NOTHING): GameSave[] {
  const parts = new Map<string, GameSave>()
  addParts(parts, 'present', present)
  addParts(parts, 'wanted', wanted)
  const joined = [...(present.joined ?? []), ...(wanted.joined ?? [])].map((part): [string, string] => [
    part,
    HOME_FILES,
  ])
  const leaderOf = leaders([...relatedParts(parts), ...joined])
  return [...Map.groupBy(parts, ([part]) => leaderOf(part)).values()].map((group) => {
    const merged = (side: 'present' | 'wanted'): Side => ({
      entries: group.flatMap(([, one]) => one[side].entries),
      gaps: group.flatMap(([, one]) => one[side].gaps),
    })
    return { parts: group.map(([part]) => part), present: merged('present'), wanted: merged('wanted') }
  })
}

function addParts(parts: Map<string, GameSave>, side: 'present' | 'wanted', snapshot: Snapshot): void {
  const sideAt = (part: string | undefined): Side | undefined => {
    if (part === undefined) return undefined
    if (!parts.has(part))
      parts.set(part, { parts: [part], present: { entries: [], gaps: [] }, wanted: { entries: [], gaps: [] } })
    return parts.get(part)?.[side]
  }
  for (const entry of snapshot.entries) sideAt(partOf(entry.path, entry.type === 'folder'))?.entries.push(entry)
  for (const gap of gapsOf(snapshot)) {
    // Earlier releases do not say whether a gap is a folder.
    const isFolder = gap.isFolder ?? (isShared(gap.path) || parts.has(gap.path))
    sideAt(partOf(gap.path, isFolder) ?? gap.path)?.gaps.push(gap)
  }
}

/** Yields pairs that belong together: folders of one name, `world.db` beside `world`, and both ends of a link. */
function* relatedParts(parts: Map<string, GameSave>): Generator<[string, string]> {
  for (const [part, { present, wanted }] of parts) {
    const isLoose = part.endsWith(LOOSE_FILES)
    if (!isLoose) yield [part, basename(part).replace(/^\./, '').toLowerCase()]
    for (const item of [...present.entries, ...present.gaps, ...wanted.entries, ...wanted.gaps]) {
      const others = isLoose ? [item.path, item.path.replace(/(?<=[^/])\.[^/]*$/, '')] : []
      if ('target' in item && !isLoose) others.push(partOf(join(dirname(item.path), item.target), true) ?? '')
      for (const other of others) if (parts.has(other)) yield [part, other]
    }
  }
}

/** Union-find with path halving: returns a function that gives one name for all that the pairs connect. */
function leaders(pairs: Iterable<[string, string]>): (name: string) => string {
  const above = new Map<string, string>()
  const leaderOf = (name: string): string => {
    let at = name
    for (let next = above.get(at); next !== undefined; next = above.get(at)) {
      const higher = above.get(next) ?? next
      above.set(at, higher)
      at = higher
    }
    return at
  }
  for (const [one, other] of pairs) if (leaderOf(one) !== leaderOf(other)) above.set(leaderOf(one), leaderOf(other))
  return leaderOf
}

/** A save's name for people. Of loose files, it has those that are left out or large. */
export function nameOf({ parts, present, wanted }: GameSave): string {
  const sizeOf = (entry: Entry): number => (entry.type === 'file' ? entry.bytes : 0)
  const own = new Set(parts)
  const names = parts.slice(0, MAX_NAMED.parts).map((part) => {
    if (!part.endsWith(LOOSE_FILES)) return shown(part)
    const entries = [...present.entries, ...wanted.entries].sort((a, b) => sizeOf(b) - sizeOf(a))
    const paths = [...present.gaps, ...wanted.gaps, ...entries].map(({ path }) => path)
    const files = [...new Set(paths.filter((path) => !own.has(path) && dirname(path) === dirname(part)))]
    if (files.length === 0) return `the files directly in ${shown(dirname(part))}`
    const rest = files.length > MAX_NAMED.files ? ['the files beside them'] : []
    return [...files.slice(0, MAX_NAMED.files).map(shown), ...rest].join(' + ')
  })
  return names.join(' + ')
}
