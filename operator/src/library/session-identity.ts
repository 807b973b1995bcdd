// SPDX-License-Identifier: Apache-2.0
// Tells a session how to find its PC game's saves in a home (ADR 61). Pure.

import { gameIdentity, withOtherGames } from '@nestri/protocol/library'
import type { GameIdentity } from '@nestri/protocol/library'
import { parseAnnotation } from '../api/annotations.ts'
import { IDENTITY_ANNOTATION } from '../api/game.ts'
import type { Game } from '../api/game.ts'

/** Undefined unless it is a collection's PC game. */
function identityOn({ metadata }: Game): GameIdentity | undefined {
  return parseAnnotation(gameIdentity, metadata.annotations?.[IDENTITY_ANNOTATION])
}

/** A session's annotations. They name the similar games that its namespace has at this moment, in any collection. */
export function identityAnnotations(game: Game, games: Iterable<Game>): Record<string, string> {
  const own = identityOn(game)
  if (own === undefined) return {}
  const { namespace, name } = game.metadata
  const others = [...games]
    .filter(({ metadata }) => metadata.namespace === namespace && metadata.name !== name)
    .flatMap((other) => {
      const identity = identityOn(other)
      return identity === undefined ? [] : { ...identity, id: other.metadata.name }
    })
  return { [IDENTITY_ANNOTATION]: JSON.stringify(withOtherGames(own, others)) }
}
