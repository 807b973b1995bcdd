// SPDX-License-Identifier: Apache-2.0
// Decides which ROMs a collection offers, from those that it has and those that a scan found. Pure.

import type { ScanRequest, VolumeListing, VolumeRom } from '@nestri/collections'
import { MAX_GAMES } from '@nestri/protocol/library'
import { isWithin } from '@nestri/runtime'

export interface SelectionInput {
  /** The ROMs that have games now. */
  stored: readonly VolumeRom[]
  /** Undefined if the volume has not been read. */
  listing: VolumeListing | undefined
  /** False for a ROM that is hidden or held back. */
  isOffered: (rom: VolumeRom) => boolean
  /** The library's games that are not of this collection. */
  otherGames: number
}

export interface Selection {
  roms: VolumeRom[]
  /** ROMs beyond the library's limit. */
  leftOut: number
  /** Sentences for the administrator. That about the limit comes first. */
  problems: string[]
}

const MAX_NAMED_SYSTEMS = 8

/** A share that is not mounted looks like an empty folder. */
export function isEmpty({ roms, hiddenCount }: VolumeListing): boolean {
  return roms.length + hiddenCount === 0
}

/** What a scan has looked for in vain, as in "no ROM was found". */
export function soughtText({ programsPath }: Pick<ScanRequest, 'programsPath'>): string {
  return programsPath ? 'game' : 'ROM'
}

/** Whether the scan may have missed a ROM at this path. */
export function isInDoubt({ isSettled, unreadable }: VolumeListing, path: string): boolean {
  return !isSettled || unreadable.some((folder) => isWithin(folder, path))
}

/** A ROM goes only if it is not offered, or if a sound scan of its folder lacks it. At the limit, playable games keep their place. */
export function selectRoms({ stored, listing, isOffered, otherGames }: SelectionInput): Selection {
  const known = new Set(stored.map(({ path }) => path))
  const rank = ({ path, problem }: VolumeRom): number => (problem === undefined ? 0 : 2) + (known.has(path) ? 0 : 1)
  const shown = candidates(stored, listing)
    .filter(isOffered)
    .sort((a, b) => rank(a) - rank(b) || (a.path < b.path ? -1 : 1))
  const roms = shown.slice(0, Math.max(0, MAX_GAMES - otherGames))
  const surplus = shown.slice(roms.length)
  const leftOut = surplus.length + (listing?.unlistedCount ?? 0)
  const ofLimit = leftOut === 0 ? [] : [limitLine(leftOut, surplus)]
  return { roms, leftOut, problems: [...ofLimit, ...(listing?.problems ?? [])] }
}

/** One line for all games with the same problem, since a missing core can stop thousands. */
export function problemLines(games: readonly VolumeRom[]): string[] {
  const stuck = games.filter(({ problem }) => problem !== undefined)
  return [...Map.groupBy(stuck, (game) => `${game.problem}${choiceAdvice(game)}`)].map(
    ([problem, [first, ...more]]) =>
      `${first?.title}${more.length > 0 ? ` (and ${more.length} more)` : ''}: ${problem}`,
  )
}

function choiceAdvice({ path, pc }: VolumeRom): string {
  if (pc?.candidate === undefined) return ''
  return `. Add to spec.overrides, for example: {path: ${JSON.stringify(path)}, program: ${JSON.stringify(pc.candidate)}}`
}

function candidates(stored: readonly VolumeRom[], listing: VolumeListing | undefined): readonly VolumeRom[] {
  if (listing === undefined || isEmpty(listing)) return stored
  const doubtful = stored.filter(({ path }) => isInDoubt(listing, path))
  return [...new Map([...listing.roms, ...doubtful].map((rom) => [rom.path, rom])).values()]
}

function limitLine(leftOut: number, surplus: readonly VolumeRom[]): string {
  const systems = [...Map.groupBy(surplus, ({ system }) => system)]
    .slice(0, MAX_NAMED_SYSTEMS)
    .map(([system, roms]) => `${roms.length} for ${system}, from ${roms[0]?.title} on`)
  return `a library offers at most ${MAX_GAMES} games, so ${leftOut} are left out, among them ${systems.join('; ')}. Hide other games or folders in spec.overrides`
}
