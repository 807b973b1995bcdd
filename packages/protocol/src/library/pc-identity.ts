// SPDX-License-Identifier: Apache-2.0
// How a PC game is recognized by its content, in a library's records and in a player's home (ADR 61). Pure.

import * as v from 'valibot'

const MAX_SAMPLES = 64
const samples = v.pipe(v.array(v.pipe(v.string(), v.maxLength(16))), v.maxLength(MAX_SAMPLES))

export const gameContent = v.object({
  /** The name of the game's folder. */
  name: v.string(),
  /** The first stands for the whole folder, and each other one for one of its largest data files. */
  samples,
  /** The samples that it had before its last patches, newest first. */
  earlier: samples,
})
export type GameContent = v.InferOutput<typeof gameContent>

/** What a session needs to find a PC game's saves in a home. */
export const gameIdentity = v.object({
  ...gameContent.entries,
  /** Saves of release 0.3.0 have only a folder's name. This is the name under which they are this game's, if any. */
  firstName: v.optional(v.string()),
  /** The ids of similar games, whose saves this one must not take. */
  others: v.array(v.string()),
  /** The library has a copy of this game, so saves from a folder of a third name could belong to either. */
  hasTwin: v.optional(v.boolean()),
})
export type GameIdentity = v.InferOutput<typeof gameIdentity>

/** Whether one of the two has exactly the files that the other has, or once had. */
export function hasSameFiles(one: GameContent, other: GameContent): boolean {
  const isIn = ({ samples: [whole] }: GameContent, game: GameContent): boolean => allSamples(game).includes(whole ?? '')
  return isIn(one, other) || isIn(other, one)
}

/** Whether `game` has more than half of the data files that were sampled from `old`. */
export function hasMostData(old: GameContent, game: GameContent): boolean {
  const [data, all] = [old.samples.slice(1), allSamples(game)]
  return 2 * data.filter((sample) => all.includes(sample)).length > data.length
}

/** Whether `game` is `old`, moved or patched. Games of one engine can share data files, so a patch needs the same name. */
export function isSameGame(old: GameContent, game: GameContent): boolean {
  return hasSameFiles(old, game) || (isSameName(old.name, game.name) && hasMostData(old, game))
}

/** Compares the names of folders as Windows does. */
export function isSameName(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && one.toLowerCase() === other?.toLowerCase()
}

/** Adds those of a library's other games to an identity that could be mistaken for its game. */
export function withOtherGames(
  own: GameIdentity,
  games: readonly (GameContent & Pick<GameIdentity, 'firstName'> & { id: string })[],
): GameIdentity {
  const known = new Set(allSamples(own))
  const similar = games.filter(
    (game) =>
      [own.name, own.firstName].some((name) => isSameName(name, game.name) || isSameName(name, game.firstName)) ||
      allSamples(game).some((sample) => known.has(sample)),
  )
  const others = [...new Set([...own.others, ...similar.map(({ id }) => id)])]
  return { ...own, others, hasTwin: similar.some((game) => hasSameFiles(own, game)) }
}

function allSamples(game: GameContent): string[] {
  return [...game.samples, ...game.earlier]
}
