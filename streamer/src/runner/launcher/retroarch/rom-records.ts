// SPDX-License-Identifier: Apache-2.0
// Decides which saves a ROM gets. One that was renamed or converted continues with its earlier saves, of which the earlier
// name keeps a copy: the guess may be wrong.

import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import * as v from 'valibot'
import type { Recorded, RomIdentity } from './rom-identity.ts'
import type { RomSaves, Slot } from './rom-saves.ts'
import { romAt } from './roms.ts'
import type { Rom } from './roms.ts'

export interface RomRecord extends Recorded {
  /** Of its saves. */
  folder: string
  /** The library's game and the core of its last start. */
  game?: string | undefined
  core?: string | undefined
  /** The paths whose saves it continues, and which were not played since. */
  formerPaths?: string[] | undefined
  /** Its path now belongs to another record. */
  isReplaced?: boolean | undefined
  /** Its battery save lies above the cores' folders. */
  isUnsorted?: boolean | undefined
  /** Of the ROM at its last start. Earlier releases have not recorded it. */
  version?: string | undefined
  /** Automatic states up to this time are of another version. */
  changedAtMs?: number | undefined
}

export const romRecord: v.GenericSchema<RomRecord> = v.object({
  path: v.string(),
  digest: v.string(),
  folder: v.pipe(v.string(), v.regex(/^[^/]*$/)),
  content: v.optional(v.string()),
  game: v.optional(v.string()),
  core: v.optional(v.string()),
  formerPaths: v.optional(v.array(v.string())),
  isReplaced: v.optional(v.boolean()),
  isUnsorted: v.optional(v.boolean()),
  version: v.optional(v.string()),
  changedAtMs: v.optional(v.number()),
})

export interface RomStart {
  rom: Rom
  identity: RomIdentity
  saves: RomSaves
  /** Of a library's session. */
  game: string | undefined
  /** The recorded paths that the library no longer finds, if it has told. */
  missing: readonly string[] | undefined
}

/** Bounds the folders that are listed for a hostile index. */
const MAX_CANDIDATES = 16
/** Matches no ROM. */
const OTHER_VERSION = 'other'

/** Returns the record of the ROM, with its saves in place. It updates `records`. */
export function claimRecord(records: RomRecord[], start: RomStart): RomRecord {
  const { rom, identity, game } = start
  const known = records.find((one) => one.path === rom.path && !one.isReplaced)
  const record = known === undefined ? ofNewPath(records, start) : ofKnownPath(records, known, start)
  if (!records.includes(record)) records.push(record)
  if (record.digest !== '' && identity.digest !== '' && !identity.isSame(record)) record.version = OTHER_VERSION
  for (const one of records) one.formerPaths &&= one.formerPaths.filter((path) => path !== rom.path)
  return Object.assign(record, { path: rom.path, digest: identity.digest, content: identity.content, game })
}

/** A ROM keeps its saves when it is patched, unless it was played on under another name. */
function ofKnownPath(records: RomRecord[], known: RomRecord, start: RomStart): RomRecord {
  const { identity, saves } = start
  const heirs = records.filter(
    (one) =>
      !one.isReplaced &&
      one.formerPaths?.includes(known.path) &&
      presenceOf(one, start) === 'gone' &&
      (identity.isSame(one) || identity.isSame(known) || identity.mayBeConverted(one)),
  )
  const swapped = identity.isSame(known) ? [] : records.filter((one) => identity.isSame(one))
  const [source] = latest([...heirs, ...swapped], saves)
  if (source === undefined) return known
  const slot = slotOf(known)
  relocate(records, known, saves)
  saves.remove(slot)
  known.isReplaced = true
  return inherit(records, source, start)
}

function ofNewPath(records: RomRecord[], start: RomStart): RomRecord {
  const { rom, identity, saves } = start
  const hasName = (one: RomRecord): boolean => slotOf(one).stem === rom.stem
  const mayBeGone = (one: RomRecord): boolean => presenceOf(one, start) !== 'present'
  // A second copy under another name is how people keep two saves of one game.
  const same = records.filter((one) => (hasName(one) || mayBeGone(one)) && identity.isSame(one))
  const heirs = records.filter(
    (one) => same.some(({ path }) => one.formerPaths?.includes(path)) && presenceOf(one, start) === 'gone',
  )
  const [source, rival] = latest([...same, ...heirs], saves)
  if (source !== undefined) {
    const hasMoved = rival === undefined && hasName(source) && same.includes(source) && !source.isReplaced
    return hasMoved ? source : inherit(records, source, start)
  }
  const [converted, namesake] = latest(
    records.filter((one) => !one.isReplaced && identity.mayBeConverted(one) && mayBeGone(one)),
    saves,
  )
  if (converted !== undefined && namesake === undefined) return inherit(records, converted, start)
  return { path: rom.path, digest: '', folder: freeFolder(records, rom) }
}

/** Those whose saves no other of them continues, the last played first. */
function latest(records: readonly RomRecord[], saves: RomSaves): RomRecord[] {
  const some = [...new Set(records)].slice(-MAX_CANDIDATES)
  const playedMs = (one: RomRecord): number => saves.list(slotOf(one))[0]?.modifiedMs ?? 0
  return some
    .filter(({ path }, at) => !some.slice(at + 1).some((later) => later.formerPaths?.includes(path)))
    .sort((a, b) => playedMs(b) - playedMs(a))
}

/** The heir stays in the folder if it can, because a memory card there may belong to all ROMs. */
function inherit(records: RomRecord[], source: RomRecord, start: RomStart): RomRecord {
  const { rom, saves } = start
  const wanted = { folder: source.folder, stem: rom.stem }
  if (slotOf(source).stem === rom.stem && presenceOf(source, start) === 'gone') relocate(records, source, saves)
  const folder = freeFolder(records, wanted)
  saves.copy(slotOf(source), { folder, stem: rom.stem })
  const formerPaths = source.isReplaced ? [] : [...(source.formerPaths ?? []), source.path]
  return { ...source, folder, formerPaths, isReplaced: undefined }
}

/** Gives a record a copy of its saves in an unused folder. */
function relocate(records: readonly RomRecord[], record: RomRecord, saves: RomSaves): void {
  const slot = slotOf(record)
  const folder = freeFolder(records, slot, (one) => saves.list({ ...slot, folder: one }).length > 0)
  saves.copy(slot, { ...slot, folder })
  record.folder = folder
}

/** `gb`, or `gb-2` if a namesake has that. */
function freeFolder(records: readonly RomRecord[], wanted: Slot, isUsed?: (folder: string) => boolean): string {
  const taken = new Set(records.filter((one) => slotOf(one).stem === wanted.stem).map((one) => one.folder))
  let { folder } = wanted
  for (let number = 2; taken.has(folder) || isUsed?.(folder); number++) folder = `${wanted.folder}-${number}`
  return folder
}

/** A sandbox or a pod may show only the ROM of its own game, so a file that we do not see may still exist. */
function presenceOf(record: RomRecord, { rom, game, missing }: RomStart): 'present' | 'gone' | 'unknown' {
  const { file } = romAt(record.path)
  if (record.isReplaced || file === rom.file) return 'gone'
  if (existsSync(file)) return 'present'
  if (missing !== undefined) return missing.includes(record.path) ? 'gone' : 'present'
  if (game !== undefined && record.game === game) return 'gone'
  const deviceOf = (path: string): number | undefined => (existsSync(path) ? statSync(path).dev : undefined)
  const seesFolder = existsSync(rom.file) && deviceOf(dirname(file)) === deviceOf(rom.file)
  return seesFolder ? 'gone' : 'unknown'
}

function slotOf({ path, folder }: RomRecord): Slot {
  return { folder, stem: romAt(path).stem }
}
