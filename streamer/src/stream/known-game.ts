// SPDX-License-Identifier: Apache-2.0
// The game's last known state, with its restart countdown adjusted to the current time. Pure.

import type { GameInfo } from '@nestri/protocol'

export interface KnownGame {
  info: GameInfo
  /** Monotonic time at which it was told. */
  atMs: number
}

/** The facts at `nowMs`: the wait for the next start has become shorter. */
export function gameAt({ info, atMs }: KnownGame, nowMs: number): GameInfo {
  return { ...info, againInMs: Math.max(0, Math.round(info.againInMs - (nowMs - atMs))) }
}
