// SPDX-License-Identifier: Apache-2.0
// Keeps a library's records of its PC games up to date, on one machine and on a cluster (ADR 61). Pure.

import { basename } from 'node:path'
import { hasMostData, hasSameFiles, isSameGame, isSameName } from '@nestri/protocol/library'
import type { GameIdentity } from '@nestri/protocol/library'
import type { Content } from '../roms/samples.ts'
import { byInode, byName, byPlace, bySample, indexOf, matchFolders } from './match-folders.ts'
import type { PcFolder, PcRecord } from './match-folders.ts'

/** Enough for four patches that each replace every sampled file, and for more of those that do not. */
const MAX_EARLIER_SAMPLES = 16

/** @param path the game's folder */
export function pcFolder(path: string, { samples, inodes = [] }: Content, place: string = path): PcFolder {
  return { place, name: basename(path), samples, earlier: [], inodes }
}

/**
 * Returns the next records: one for each folder, in their order, and then the used games that have gone.
 * @param idOf the id of a new game at a place. It is called with a longer text until the id is free
 */
export function identifyPcGames(
  records: readonly PcRecord[],
  folders: readonly PcFolder[],
  idOf: (place: string, folder: PcFolder) => string,
): PcRecord[] {
  const matches = matchFolders(records, folders)
  const matched = new Set(matches.values())
  const gone = records
    .filter((record) => record.isUsed === true && !matched.has(record))
    .map((record) => ({ ...record, isGone: true, isUnverified: undefined, mayBe: undefined }))
  const taken = new Set([...matched, ...gone].map(({ id }) => id))
  const namesakesOf = indexOf([...matched, ...gone], ({ name, firstName = name }: PcFolder & Partial<PcRecord>) =>
    [name, firstName].map((one) => one.toLowerCase()),
  )
  const added = (folder: PcFolder): PcRecord => {
    let place = folder.place
    while (taken.has(idOf(place, folder))) place += '\nnext'
    const id = idOf(place, folder)
    taken.add(id)
    const hasNamesake = namesakesOf(folder).some((other) => !isSameGame(other, folder))
    return { id, ...folder, firstName: hasNamesake ? undefined : folder.name }
  }
  const doubtOf = doubts(gone)
  const present = folders.map((folder) => {
    const last = matches.get(folder)
    const record = last === undefined ? added(folder) : updated(last, folder)
    return { ...record, mayBe: doubtOf(record) }
  })
  return [...present, ...gone]
}

/** Gives the folder of the game `id` to the game that has gone, `earlierId`. Unchanged unless there are both. */
export function asSameGame(records: readonly PcRecord[], id: string, earlierId: string | undefined): PcRecord[] {
  const now = records.find((record) => record.id === id && record.isGone !== true)
  const earlier = records.find((record) => record.id === earlierId && record.isGone === true)
  if (now === undefined || earlier === undefined) return [...records]
  // The host may have played it or given it a network.
  const kept = records.filter((one) => one !== earlier).map((one) => (one === now ? updated(earlier, now) : one))
  return now.isUsed === true ? [...kept, retiredRecord(id)] : kept
}

/** Keeps an id from being given again. It matches no folder. */
export function retiredRecord(id: string): PcRecord {
  return { id, place: '', name: '', samples: [], earlier: [], inodes: [], isUsed: true, isGone: true }
}

/**
 * A game's identity, without the similar games that can be played at present. `withOtherGames` adds those.
 * @param known may have games that have gone or are hidden, whose saves are still theirs
 */
export function identityOf(record: PcRecord, known: readonly PcRecord[]): GameIdentity {
  const { name, samples, earlier, firstName } = record
  const strangers = known.filter(
    (other) => other.id !== record.id && isSameName(firstName, other.firstName) && !isSameGame(other, record),
  )
  return { name, samples, earlier, firstName, others: strangers.map(({ id }) => id) }
}

function updated(record: PcRecord, { place, name, samples, inodes }: PcFolder): PcRecord {
  const { id, firstName, isUsed, mayBe, keptGroups } = record
  // An unused game's earlier content may have been another game, or half a copy.
  const known = isUsed === true ? new Set([...record.samples, ...record.earlier]) : []
  const earlier = [...known].filter((sample) => !samples.includes(sample)).slice(0, MAX_EARLIER_SAMPLES)
  return { id, place, name, samples, earlier, inodes, firstName, isUsed, mayBe, ...(keptGroups && { keptGroups }) }
}

/** Returns a function that gives the id of the game that has gone, and that a game may be. */
function doubts(gone: readonly PcRecord[]): (game: PcRecord) => string | undefined {
  const [atPlace, ...others] = [byPlace, byInode, byName].map((keys) => indexOf(gone, keys))
  const withSample = indexOf(gone, bySample)
  const ids = new Set(gone.map(({ id }) => id))
  return (game) => {
    // The host may play a game to find out what it is, so a question stays until it is answered.
    if (game.isUsed === true) return ids.has(game.mayBe ?? '') ? game.mayBe : undefined
    const similar = withSample(game).filter((old) => hasSameFiles(old, game) || hasMostData(old, game))
    return [...similar, ...(atPlace?.(game) ?? []), ...others.flatMap((find) => find(game))][0]?.id
  }
}
