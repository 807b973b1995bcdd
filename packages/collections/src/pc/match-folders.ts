// SPDX-License-Identifier: Apache-2.0
// Decides which recorded PC game each folder of a scan is (ADR 61). Pure.

import { gameContent, hasMostData, hasSameFiles } from '@nestri/protocol/library'
import type { GameContent } from '@nestri/protocol/library'
import * as v from 'valibot'

/** A folder as a scan has found it. */
export interface PcFolder extends GameContent {
  /** Its path, or its launcher's key. */
  place: string
  /** As in `Content`. */
  inodes: string[]
}

/** What a library remembers about a PC game, also after its folder has gone. */
export interface PcRecord extends PcFolder {
  id: string
  /** As in `GameIdentity`. */
  firstName?: string | undefined
  /** It has been offered or played, so another game must not get its id. */
  isUsed?: boolean | undefined
  isGone?: boolean | undefined
  /** An earlier release has recorded it, and its samples may be out of date. */
  isUnverified?: boolean | undefined
  /** The id of a game that has gone, and that this one may be a version of. The host decides. */
  mayBe?: string | undefined
  /** On one machine: the groups of the restricted game that this one was copied from. They narrow its own. */
  keptGroups?: string[] | undefined
}

const flag = v.optional(v.boolean())
export const pcRecord: v.GenericSchema<unknown, PcRecord> = v.object({
  id: v.string(),
  place: v.string(),
  ...gameContent.entries,
  inodes: v.array(v.string()),
  firstName: v.optional(v.string()),
  isUsed: flag,
  isGone: flag,
  isUnverified: flag,
  mayBe: v.optional(v.string()),
  keptGroups: v.optional(v.array(v.string())),
})

/** One kind of evidence. It applies to a folder and a record with a common key. */
interface Rule {
  of: 'used' | 'unused' | 'all'
  keys: (game: PcFolder) => readonly string[]
  accepts: (record: PcRecord, folder: PcFolder) => boolean
}

export const byInode: Rule['keys'] = ({ inodes }) => inodes.slice(0, 1)
export const byPlace: Rule['keys'] = ({ place }) => [place]
export const byName: Rule['keys'] = ({ name }) => [name.toLowerCase()]
export const bySample: Rule['keys'] = ({ samples, earlier }) => [...samples, ...earlier]

/** Strongest first. A used game's copy on another disk takes its id before that copy's own unused record does. */
const RULES: readonly Rule[] = [
  { of: 'used', keys: byInode, accepts: hasKeptAFile },
  { of: 'used', keys: byPlace, accepts: hasSameFiles },
  { of: 'used', keys: byName, accepts: hasSameFiles },
  { of: 'unused', keys: byInode, accepts: hasKeptAFile },
  { of: 'unused', keys: byPlace, accepts: hasSameFiles },
  { of: 'all', keys: bySample, accepts: hasSameFiles },
  { of: 'used', keys: byPlace, accepts: hasMostData },
  { of: 'used', keys: byName, accepts: hasMostData },
  { of: 'all', keys: byPlace, accepts: ({ isUsed, isUnverified }) => isUsed !== true || isUnverified === true },
]

/** Returns the record of each folder that is certainly a known game. No record is given twice. */
export function matchFolders(records: readonly PcRecord[], folders: readonly PcFolder[]): Map<PcFolder, PcRecord> {
  const matches = new Map<PcFolder, PcRecord>()
  const open = new Set(records)
  const holdersOf = indexOf(records, ({ samples }) => samples)
  const present = new Set(records.filter(({ isGone }) => isGone !== true).flatMap(byInode))
  // An earlier scan has found another game in this record's folder, so the files that are left there prove nothing.
  const evidenceOf = (record: PcRecord): PcRecord =>
    record.isGone === true && byInode(record).some((inode) => present.has(inode)) ? { ...record, inodes: [] } : record
  for (const rule of RULES) {
    const eligible = [...open].filter(({ isUsed = false }) => rule.of === 'all' || isUsed === (rule.of === 'used'))
    const candidatesOf = indexOf(eligible, rule.keys)
    const pairs = folders
      .filter((folder) => !matches.has(folder))
      .flatMap((folder) => candidatesOf(folder).map((record) => ({ folder, record })))
      .filter(({ folder, record }) => rule.accepts(evidenceOf(record), folder))
      .filter(({ folder, record }) => !mayBeOtherGame(record, folder, holdersOf(folder), open))
    const ofFolder = Map.groupBy(pairs, ({ folder }) => folder)
    const ofRecord = Map.groupBy(pairs, ({ record }) => record)
    for (const { folder, record } of pairs) {
      // With two candidates the match is in doubt, unless a later rule tells them apart.
      if (ofFolder.get(folder)?.length !== 1 || ofRecord.get(record)?.length !== 1) continue
      matches.set(folder, record)
      open.delete(record)
    }
  }
  return matches
}

/** Returns a function that lists the records which have a key in common with a game. */
export function indexOf(records: readonly PcRecord[], keys: Rule['keys']): (game: PcFolder) => PcRecord[] {
  const index = Map.groupBy(
    records.flatMap((record) => keys(record).map((key) => ({ key, record }))),
    ({ key }) => key,
  )
  return (game) => [...new Set(keys(game).flatMap((key) => index.get(key)?.map(({ record }) => record) ?? []))]
}

/** A patch leaves some file in its folder. A folder that was emptied and filled again has none. */
function hasKeptAFile(record: PcRecord, folder: PcFolder): boolean {
  const isKept = folder.inodes.slice(1).some((file) => record.inodes.includes(file))
  return isKept || hasSameFiles(record, folder) || hasMostData(record, folder)
}

/**
 * Whether a folder has changed in a way that may have given a used record the content of another game.
 * @param holders the records that have one of the folder's samples
 * @param open the records whose folder has not been found yet
 */
function mayBeOtherGame(
  record: PcRecord,
  folder: PcFolder,
  holders: readonly PcRecord[],
  open: ReadonlySet<PcRecord>,
): boolean {
  const added = folder.samples.filter((sample) => !record.samples.includes(sample))
  // A record of release 0.3.0 has only the first sample, which stands for all the others.
  if (record.isUsed !== true || record.samples[0] === folder.samples[0]) return false
  // A scan during a copy has given the folder an unused record of its own.
  const others = holders.filter((one) => one !== record && (one.isUsed === true || one.place !== folder.place))
  const hasMoved = record.inodes[0] !== folder.inodes[0]
  return others.some(
    (one) =>
      added.some((sample) => one.samples.includes(sample)) || (hasMoved && open.has(one) && hasMostData(one, folder)),
  )
}
