// SPDX-License-Identifier: Apache-2.0
// Tells a game that has moved from one that only got a wider or a narrower folder. It changes nothing.

import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'

/** Where a game is, in real paths. */
export interface GameLocation {
  /** In an order that does not depend on their names. */
  folders: readonly string[]
  /** Earlier releases did not record it, and a command need not name a file in the folders. */
  program?: string | undefined
  /** The folder that the saves came from, if that move was a guess. They return if the game gets it again. */
  guessedFrom?: string | undefined
}

export interface Move {
  from: string
  to: string
  isGuess?: boolean
}

/** Lists what the layer has below one of the host's folders: relative paths of everything but folders. */
type SavedIn = (folder: string) => Promise<string[]>

/** The parts of a layer that have to follow their game. */
export async function findMoves(before: GameLocation, now: GameLocation, savedIn: SavedIn): Promise<Move[]> {
  const unrelated = (some: GameLocation, others: GameLocation): string[] =>
    some.folders.filter((one) => !others.folders.some((other) => isWithin(one, other) || isWithin(other, one)))
  const added = unrelated(now, before)
  const moves = unrelated(before, now).flatMap((from, at) =>
    added[at] === undefined ? [] : aligned({ from, to: added[at] }, before.program, now.program),
  )
  for (const from of before.folders) {
    const to = now.folders.find((folder) => isWithin(from, folder) || isWithin(folder, from))
    const move = to === undefined ? undefined : await nestedMove({ from, to }, before, now, savedIn)
    if (move !== undefined && move.from !== move.to) moves.push(move)
  }
  return moves
}

async function nestedMove(
  move: Move,
  before: GameLocation,
  now: GameLocation,
  savedIn: SavedIn,
): Promise<Move | undefined> {
  const { from, to } = move
  if (to === before.guessedFrom) return move
  const [old, program] = [within(from, before.program), within(to, now.program)]
  if (!existsSync(to) || (old !== undefined && old === program)) return undefined
  if (old !== undefined && program !== undefined) {
    const hasSameName = basename(old) === basename(program)
    if (hasSameName && !isFile(old)) return programMove(move, old, program)
    if (!hasSameName && isFile(old)) return undefined
  }
  if (from === to) return undefined
  if (isWithin(to, from)) return isVacated(from) ? move : undefined
  return (await seemsMovedDown(move, savedIn)) ? { ...move, isGuess: true } : undefined
}

function programMove(move: Move, old: string, program: string): Move | undefined {
  if (move.from !== move.to) return aligned(move, old, program)
  // The shared folder is the same, so only a folder inside it can have moved.
  let found: Move | undefined
  for (let from = dirname(old), to = dirname(program); isVacated(from); from = dirname(from), to = dirname(to)) {
    found = { from, to }
    if (basename(from) !== basename(to) || to === move.to) break
  }
  return found
}

/** A game that was in the subfolder all along has saved there, or has changed files that are still outside it. */
async function seemsMovedDown({ from, to }: Move, savedIn: SavedIn): Promise<boolean> {
  const hasStayed = (path: string): boolean => isFile(join(from, path)) && !isFile(join(to, path))
  return !(await savedIn(from)).some((path) => isWithin(to, dirname(join(from, path))) || hasStayed(path))
}

/** Corrects a move by the program's place, if the game also got a wider or a narrower folder. */
function aligned({ from, to }: Move, old = '', program = ''): Move {
  const holderOf = (file: string, folder: string, other: string): string | undefined => {
    const tail = `/${relative(folder, other)}`
    return file.endsWith(`/${basename(folder)}${tail}`) ? file.slice(0, -tail.length) : undefined
  }
  return { from: within(from, holderOf(old, to, program)) ?? from, to: within(to, holderOf(program, from, old)) ?? to }
}

function within(folder: string, path: string | undefined): string | undefined {
  return path !== undefined && isWithin(folder, path) ? path : undefined
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}

function isVacated(folder: string): boolean {
  return !existsSync(folder) || isFile(folder) || readdirSync(folder).length === 0
}
