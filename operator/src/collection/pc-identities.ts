// SPDX-License-Identifier: Apache-2.0
// Gives each PC game of a collection the name under which its content is known. Its saves follow that name (ADR 61). Pure.

import { hash } from 'node:crypto'
import { posix } from 'node:path'
import { asSameGame, identifyPcGames, identityOf, PC_SYSTEM, pcFolder } from '@nestri/collections'
import type { PcFolder, PcRecord, VolumeListing } from '@nestri/collections'
import { gameIdentity } from '@nestri/protocol/library'
import type { GameIdentity } from '@nestri/protocol/library'
import { parseAnnotation } from '../api/annotations.ts'
import { IDENTITY_ANNOTATION } from '../api/game.ts'
import type { Game } from '../api/game.ts'
import { gameName } from './game-spec.ts'
import type { Ledger } from './ledger.ts'
import type { CollectionRules } from './rules.ts'
import { isInDoubt } from './selection.ts'

/** On a collection: the token with which an administrator says that the folders in doubt have the earlier games, or others. */
export const SAME_GAMES_ANNOTATION = 'nestri.io/same-games'
export const NEW_GAMES_ANNOTATION = 'nestri.io/new-games'

const MAX_NAMED_GAMES = 20
/** The ledger has to fit into a Secret. The games that went first are forgotten. */
const MAX_GONE = 1_000

export interface PcIdentitiesInput {
  rules: CollectionRules
  ledger: Ledger
  /** Undefined if the volume has not been read. */
  listing: VolumeListing | undefined
  /** The collection's NestriGames of PC games, by their path. */
  live: ReadonlyMap<string, Game>
}

export interface KnownGame {
  /** Of its NestriGame. */
  name: string
  identity: GameIdentity | undefined
  isHeld: boolean
}

export interface PcIdentities {
  /** By path. */
  games: ReadonlyMap<string, KnownGame>
  /** Why games are held back, and how to answer. */
  heldBack: string | undefined
  problems: string[]
  /** The collection's records for the next ledger. The games at these paths are offered, and so count as used. */
  recordsWith: (offered: ReadonlySet<string>) => PcRecord[]
}

/** Matches a scan with the collection's records, and holds back each folder that has replaced a game with other content. */
export function identifyGames(input: PcIdentitiesInput): PcIdentities {
  const { rules } = input
  const scanned = afterScan(knownRecords(input), input)
  const vacated = new Set(scanned.flatMap(({ isGone, place }) => (isGone === true ? place : [])))
  // At any other path, a game in doubt is a new one: it gets no earlier game's overrides, and players can attach their saves.
  const asked = scanned.filter(({ mayBe, place }) => mayBe !== undefined && vacated.has(place))
  const token = hash('sha256', JSON.stringify(asked.map(({ id, mayBe, samples }) => [id, mayBe, samples]))).slice(0, 10)
  const { namespace, annotations = {} } = rules.collection.metadata
  const isSame = annotations[SAME_GAMES_ANNOTATION] === token
  const held = isSame || annotations[NEW_GAMES_ANNOTATION] === token ? [] : asked
  const records = (isSame ? asked : [])
    .reduce((all, { id, mayBe }) => asSameGame(all, id, mayBe), scanned)
    .map((record) =>
      held.includes(record)
        ? record
        : { ...record, mayBe: undefined, isUsed: record.isUsed ?? (asked.includes(record) || undefined) },
    )
  const { gone = [], present = [] } = Object.groupBy(records, ({ isGone }) => (isGone ? 'gone' : 'present'))
  const command = `kubectl annotate nestricollection ${rules.name} -n ${namespace} --overwrite`
  const advice = `${held.length === 1 ? '1 game is' : `${held.length} games are`} held back, and status.problems says why. If each is a new version of the game that was there, run: ${command} ${SAME_GAMES_ANNOTATION}=${token}. If they are other games, run: ${command} ${NEW_GAMES_ANNOTATION}=${token}`
  const ofOthers = input.ledger.programs?.flatMap(({ collection, games }) => (collection === rules.name ? [] : games))
  const namesakes = Map.groupBy([...records, ...(ofOthers ?? [])], ({ firstName }) => firstName?.toLowerCase())
  const gameOf = (record: PcRecord): KnownGame => ({
    name: record.id,
    identity:
      record.samples.length === 0
        ? undefined
        : identityOf(record, namesakes.get(record.firstName?.toLowerCase() ?? '') ?? []),
    isHeld: held.includes(record),
  })
  return {
    games: new Map(present.map((record) => [record.place, gameOf(record)])),
    heldBack: held.length === 0 ? undefined : advice,
    problems: held
      .slice(0, MAX_NAMED_GAMES)
      .map(({ place }) => `${place} is held back: it has none of the files of the game that was there`),
    recordsWith: (offered) => [
      ...present.map((record) => (offered.has(record.place) ? { ...record, isUsed: true } : record)),
      ...gone.slice(0, MAX_GONE),
    ],
  }
}

/** After an upgrade, and on a new volume, the ledger has no records. The NestriGames then say what is known. */
function knownRecords({ rules, ledger, live }: PcIdentitiesInput): PcRecord[] {
  const stored = ledger.programs?.find(({ collection }) => collection === rules.name)
  if (stored !== undefined) return stored.games
  const entries = ledger.games.filter(({ collection, system }) => collection === rules.name && system === PC_SYSTEM)
  const samplesAt = new Map(entries.map(({ path, version, samples }) => [path, version === '' ? [] : samples]))
  const recordOf = (place: string): PcRecord => {
    const { name: id = gameName(rules.name, { path: place }), annotations } = live.get(place)?.metadata ?? {}
    const known = parseAnnotation(gameIdentity, annotations?.[IDENTITY_ANNOTATION])
    const name = posix.basename(place)
    const { samples = samplesAt.get(place) ?? [], earlier = [] } = known ?? {}
    const firstName = known ? known.firstName : name
    return { id, place, name, samples, earlier, inodes: [], firstName, isUsed: true, isUnverified: !known || undefined }
  }
  return [...new Set([...live.keys(), ...samplesAt.keys()])].map(recordOf)
}

function afterScan(records: PcRecord[], { rules, listing }: PcIdentitiesInput): PcRecord[] {
  if (listing?.inventory === undefined) return records
  const unread = new Set(records.filter(({ isGone, place }) => isGone !== true && isInDoubt(listing, place)))
  // A folder that resembles a game which the scan may have missed waits for a sound scan.
  const marksOf = ({ place, samples, inodes }: PcFolder): string[] => [place, ...samples, ...inodes.slice(0, 1)]
  const unreadMarks = new Set([...unread].flatMap(marksOf))
  const folders = listing.inventory.games
    .filter(({ system, path }) => system === PC_SYSTEM && rules.owns(path))
    .map((game) => pcFolder(game.path, game))
    .filter((folder) => !marksOf(folder).some((mark) => unreadMarks.has(mark)))
  const taken = new Set([...unread].map(({ id }) => id))
  const idOf = (path: string): string => {
    const id = gameName(rules.name, { path })
    return taken.has(id) ? idOf(`${path}\n`) : id
  }
  const others = records.filter((record) => !unread.has(record))
  return [...identifyPcGames(others, folders, idOf), ...unread]
}
