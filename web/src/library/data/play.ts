// SPDX-License-Identifier: Apache-2.0
// Pressing Play.

import type { GameView } from '@nestri/protocol/library'
import { act } from './portal.ts'
import { go, store } from './store.ts'

/** The answer to `play` may arrive before the state that has the session. */
export const pending: { game?: GameView } = {}

export function play(game: GameView, replace = false): void {
  if (store.state?.session?.game === game.id) return go('?play')
  act('play', { game: game.id, replace }, () => {
    pending.game = game
    go('?play')
  })
}

export function findGame(id: string | null | undefined): GameView | undefined {
  return store.games?.find((game) => game.id === id)
}
