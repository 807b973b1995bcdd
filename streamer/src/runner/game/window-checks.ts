// SPDX-License-Identifier: Apache-2.0
// Waits for a game's first window, and then checks now and then that it still has one.

import { pause } from '@nestri/runtime'
import { isDesktopBusy, openScreen } from '../desktop/screen.ts'
import type { Screen, ScreenEnv } from '../desktop/screen.ts'

/** A program that shows no window for so long is taken as ready anyway: it may be loading. */
const WINDOW_MS = 30_000
const POLL_MS = 50
const CHECK_MS = 5_000

/** Resolves at the first window, or after `waitMs` without one. */
export async function windowShown(screen: Screen, signal: AbortSignal, waitMs: number = WINDOW_MS): Promise<void> {
  const end = performance.now() + waitMs
  const hasWindow = async (): Promise<boolean> =>
    await screen.hasWindow().catch((error: unknown) => {
      if (isDesktopBusy(error)) return false
      throw error
    })
  while (!(await hasWindow()) && performance.now() < end) {
    await pause(POLL_MS, signal)
    signal.throwIfAborted()
  }
}

/** Reports every CHECK_MS whether a window is open, until `signal` aborts. Never rejects. */
export async function checkWindows(
  env: ScreenEnv,
  onCheck: (hasWindow: boolean) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const hasWindow = await hasWindowNow(env)
    if (hasWindow !== undefined && !signal.aborted) onCheck(hasWindow)
    await pause(CHECK_MS, signal)
  }
}

/** Undefined if the desktop does not answer. It is then busy, or the supervisor is about to replace it. */
async function hasWindowNow(env: ScreenEnv): Promise<boolean | undefined> {
  try {
    using screen = await openScreen(env)
    return await screen.hasWindow()
  } catch {
    return undefined
  }
}
