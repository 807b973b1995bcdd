// SPDX-License-Identifier: Apache-2.0
// The game's last known state, with its restart countdown adjusted to the current time. Pure.

import type { GameFacts } from '@nestri/protocol'

export interface KnownGame {
  facts: GameFacts
  /** Monotonic time at which it was told. */
  atMs: number
}

/** The facts at `nowMs`: the wait for the next start has become shorter. */
export function gameAt({ facts, atMs }: KnownGame, nowMs: number): GameFacts {
  return { ...facts, againInMs: Math.max(0, Math.round(facts.againInMs - (nowMs - atMs))) }
}
