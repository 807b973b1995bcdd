// SPDX-License-Identifier: Apache-2.0
// Asks a game's windows to close. Many games save only then, and exit at once on SIGTERM.

import { pause } from '@nestri/runtime'
import type { GameWindow, GameWindows } from './game-windows.ts'

/** Doom answers the first request with "are you sure?" and takes the second as a yes. */
const REPEAT_MS = 1_000
const POLL_MS = 100

/**
 * Asks each window to close, twice. Windows that open later are asked once the earlier ones are gone (Doom's exit screen, a
 * game after its launcher), but not before: closing a dialog of a game that is quitting could cancel its save.
 * Resolves when `signal` aborts, or as soon as it is clear that the game cannot be asked.
 * @param hadWindow whether the game had a window earlier; it may have closed that and be saving
 */
export async function closeWindows(windows: GameWindows, hadWindow: boolean, signal: AbortSignal): Promise<void> {
  let asked: readonly string[] = []
  let repeatAtMs = Number.POSITIVE_INFINITY
  while (!signal.aborted) {
    const open = await windows.list()
    const closable = open.filter(({ askToClose }) => askToClose !== undefined)
    if (asked.length === 0 && closable.length === 0 && (open.length > 0 || !hadWindow)) return
    const remaining = closable.filter(({ id }) => asked.includes(id))
    if (remaining.length === 0 && closable.length > 0) {
      await ask(closable)
      asked = closable.map(({ id }) => id)
      repeatAtMs = performance.now() + REPEAT_MS
    } else if (performance.now() >= repeatAtMs) {
      await ask(remaining)
      repeatAtMs = Number.POSITIVE_INFINITY
    }
    await pause(POLL_MS, signal)
  }
}

async function ask(windows: readonly GameWindow[]): Promise<void> {
  for (const { askToClose } of windows) await askToClose?.()
}
