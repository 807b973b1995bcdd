// SPDX-License-Identifier: Apache-2.0
// What each caller is shown of the games.

import { foundMatcher, MAX_GAMES } from '@nestri/protocol/library'
import type { CommandResult, FoundFilter, FoundView, GameView, SandboxedGame } from '@nestri/protocol/library'
import type { Game } from '../backend.ts'
import type { Accounts, Person } from './documents.ts'
import type { Facts } from './facts.ts'
import { isOffered, problemFor } from './games.ts'
import { audienceOf, maySee } from './people.ts'

/** The games that this person may play. */
export function gameViews(accounts: Accounts, person: Person, { games }: Facts): GameView[] {
  return [...games.values()]
    .filter((game) => game.onlyFor === undefined && maySee(accounts, person, game))
    .map((game) => gameView({ ...game, problem: problemFor(person, game) }))
}

/** Shared and hidden ones. */
export function foundGames({ games }: Facts): Game[] {
  return [...games.values()].filter(({ source }) => source !== undefined)
}

/** How many games were found, or 0 once the host has shared one of them. */
export function countUnshared(accounts: Accounts, facts: Facts): number {
  const found = foundGames(facts)
  return found.some((game) => isOffered(accounts, game)) ? 0 : found.length
}

/** All shared games, and as many hidden ones as fit into `MAX_GAMES`. */
export function foundViews(accounts: Accounts, facts: Facts): FoundView[] {
  const found = foundGames(facts)
  let free = MAX_GAMES - found.filter((game) => isOffered(accounts, game)).length
  return found.filter((game) => isOffered(accounts, game) || free-- > 0).map((game) => foundView(accounts, game))
}

/** Counts all matches, and lists the first `MAX_GAMES`. */
export function searchFound(accounts: Accounts, filter: FoundFilter, facts: Facts): CommandResult<'search-games'> {
  const isMatch = foundMatcher(filter)
  const found = foundGames(facts).filter((game) => isMatch(foundView(accounts, game)))
  return { count: found.length, games: found.slice(0, MAX_GAMES).map((game) => foundView(accounts, game)) }
}

/** The sandboxes of the games that people can play. */
export function sandboxViews(accounts: Accounts, { games }: Facts): SandboxedGame[] {
  return [...games.values()]
    .filter((game) => isOffered(accounts, game))
    .flatMap(({ id, title, sandbox }) => (sandbox === undefined ? [] : { id, title, ...sandbox }))
}

function foundView({ shared }: Accounts, game: Game): FoundView {
  const { id, source = '', sandbox, mayBe } = game
  const groups = [...(audienceOf({ shared }, game) ?? shared[id] ?? [])]
  return {
    ...gameView(game),
    source,
    isShared: id in shared,
    groups,
    ...(sandbox && { sandbox }),
    ...(mayBe && { mayBe }),
  }
}

function gameView(game: Game): GameView {
  const { id, title, seats, hasUnknownPlayers, home, cover, problem, system, needsKeyboard, isEmulated } = game
  return {
    id,
    title,
    seats,
    ...(hasUnknownPlayers === true && { hasUnknownPlayers }),
    home: home.of,
    ...(cover !== undefined && { cover }),
    ...(problem !== undefined && { problem }),
    ...(system && { system }),
    ...(needsKeyboard === true && { needsKeyboard }),
    ...(isEmulated === true && { isEmulated }),
  }
}
