// SPDX-License-Identifier: Apache-2.0
// Collects what a home and its copies say about where one game saves.

import { filesOf } from '../files/snapshot.ts'
import type { FileEntry, Snapshot } from '../files/snapshot.ts'
import type { Tree } from '../files/tree.ts'
import { changedUnits, withSession } from '../saves/owners.ts'
import type { Owners } from '../saves/owners.ts'
import { isInSlot, movedPath, parseRomIndex, ROM_INDEX_FILE, slotOfEntry } from '../saves/rom-files.ts'
import type { RomEntry, RomSlot } from '../saves/rom-files.ts'
import { scopeOf } from '../saves/scope.ts'
import type { Scope } from '../saves/scope.ts'
import { loadSnapshot } from './copies.ts'
import type { History, StoredCopy } from './history.ts'
import type { Store } from './store.ts'

/** A game can write any file under that name. */
const MAX_INDEX_BYTES = 16 * 1024 * 1024
const MAX_ROMS_OF_GAME = 16

export interface GameScopeOptions {
  game: string
  /** Its `owners` include the last session. */
  history: History
  present: Snapshot
  copy: Snapshot
}

/** The game's share of the home and of a copy. If its ROM was renamed since, the copy's files get the present name. */
export async function gameScope(tree: Tree, store: Store, options: GameScopeOptions): Promise<Scope> {
  const { game, history, present, copy } = options
  const owners = await withEarlierSessions(tree, store, history)
  const roms = await romsIn(present, (file) => tree.read(file))
  const rom = lastPlayed(
    roms.filter((one) => one.game === game),
    present,
  )
  if (rom === undefined) return scopeOf({ game, owners, slot: undefined, present, copy })
  const paths = [rom.path, ...(rom.formerPaths ?? [])]
  const earlierRoms = await romsIn(copy, (file) => store.read(file))
  const earlier = lastPlayed(
    earlierRoms.filter((one) => one.game === game || paths.includes(one.path)),
    copy,
  )
  const slot = slotOfEntry(rom)
  return scopeOf({ game, owners, slot, present, copy: withSlotMoved(copy, slotOfEntry(earlier ?? rom), slot) })
}

/** Earlier releases recorded no owners, but a session's copy differs from the next one by what that session has changed. */
async function withEarlierSessions(tree: Tree, store: Store, { copies, owners }: History): Promise<Owners | undefined> {
  const sessions: { copy: StoredCopy; units: string[]; isExact: boolean }[] = []
  for (const [at, copy] of copies.entries()) {
    const next = copies[at - 1]
    if (next === undefined || copy.before !== 'session' || copy.atUnixMs >= (owners?.sinceUnixMs ?? Infinity)) continue
    const [before, after] = [loadSnapshot(store, copy.id), loadSnapshot(store, next.id)]
    const isExact = copy.atUnixMs + (copy.untilNextMs ?? NaN) === next.atUnixMs
    if (before && after) sessions.push({ copy, units: changedUnits(before, after), isExact })
    await tree.pause()
  }
  // If copies between the two are gone, some of the changes may be those of other games.
  const exact = sessions.filter(({ isExact }) => isExact)
  const certain = exact.reduce((all, { copy, units }) => withSession(all, copy, units), owners)
  const known = new Set(certain?.games.flatMap(({ units }) => units))
  const unclaimed = (units: string[]): string[] => units.filter((unit) => !known.has(unit))
  return sessions.reduce((all, { copy, units }) => withSession(all, copy, unclaimed(units)), certain)
}

async function romsIn(
  { entries }: Snapshot,
  read: (file: FileEntry) => Iterable<Buffer> | AsyncIterable<Buffer>,
): Promise<RomEntry[]> {
  const index = filesOf(entries).find(({ path }) => path === `home/.config/retroarch/${ROM_INDEX_FILE}`)
  if (index === undefined || index.bytes > MAX_INDEX_BYTES) return []
  const chunks: Buffer[] = []
  for await (const chunk of read(index)) chunks.push(chunk)
  return parseRomIndex(Buffer.concat(chunks).toString())
}

/** A renamed ROM's saves start as copies with the same times, so the later record wins a tie. */
function lastPlayed(roms: readonly RomEntry[], { entries }: Snapshot): RomEntry | undefined {
  const files = filesOf(entries)
  const played = roms.slice(-MAX_ROMS_OF_GAME).map((rom) => {
    const slot = slotOfEntry(rom)
    const own = files.filter(({ path }) => isInSlot(path, slot))
    return { rom, atMs: own.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0) }
  })
  return played.sort((a, b) => a.atMs - b.atMs).at(-1)?.rom
}

function withSlotMoved(copy: Snapshot, from: RomSlot, to: RomSlot): Snapshot {
  const moved = <Item extends { path: string }>(item: Item): Item[] => {
    const path = movedPath(item.path, from, to)
    if (path !== undefined) return [{ ...item, path }]
    return isInSlot(item.path, to) ? [] : [item]
  }
  return { ...copy, entries: copy.entries.flatMap(moved), leftOut: copy.leftOut.flatMap(moved) }
}
