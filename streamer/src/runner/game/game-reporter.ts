// SPDX-License-Identifier: Apache-2.0
// Reports the game's state to the stream: each change as it happens, and the latest state to a stream that starts
// later.

import type { GameInfo } from '@nestri/protocol'
import { gameAt } from '../../stream/known-game.ts'
import type { KnownGame } from '../../stream/known-game.ts'
import { gameInfoOf } from '../steps/step-change.ts'
import type { StepChange } from '../steps/step-change.ts'

/** Longest reason that the message to the relay takes. */
const MAX_REASON_CHARS = 500

export class GameReporter {
  #known: KnownGame | undefined
  #reportGame: (info: GameInfo) => void = () => undefined

  onChange(change: StepChange): void {
    const info = gameInfoOf(change)
    if (info === undefined) return
    this.#known = { info: { ...info, reason: info.reason.slice(0, MAX_REASON_CHARS) }, atMs: performance.now() }
    this.#report()
  }

  onPaused(isPaused: boolean): void {
    if (this.#known === undefined) return
    const { paused: _, ...info } = this.#known.info
    this.#known = { ...this.#known, info: { ...info, ...(isPaused && { paused: true }) } }
    this.#report()
  }

  /** From now on `reportGame` leads to the stream. */
  onStream(reportGame: (info: GameInfo) => void): void {
    this.#reportGame = reportGame
    this.#report()
  }

  #report(): void {
    if (this.#known !== undefined) this.#reportGame(gameAt(this.#known, performance.now()))
  }
}
