// SPDX-License-Identifier: Apache-2.0
// Numbers a person's games. Apps keep covers and shortcuts by these numbers, so a game's number must last. Pure.

import { hash } from 'node:crypto'
import type { GameView } from '@nestri/protocol/library'

const MAX_APP_ID = 2 ** 31 - 1

export interface App extends GameView {
  appId: number
}

/** From 1 to 2³¹ − 1. */
export function hashAppId(game: string): number {
  return (hash('sha256', game, 'buffer').readUInt32BE() % MAX_APP_ID) + 1
}

/** Keeps the order. If two hashes collide, the later game takes the next free number. */
export function appsOf(games: readonly GameView[]): App[] {
  const taken = new Set<number>()
  return games.map((game) => {
    let appId = hashAppId(game.id)
    while (taken.has(appId)) appId = (appId % MAX_APP_ID) + 1
    taken.add(appId)
    return { ...game, appId }
  })
}
