// SPDX-License-Identifier: Apache-2.0
// Waits for a game's first window, and then checks now and then that it still has one.

import { pause } from '@nestri/runtime'
import { isDesktopBusy, openScreen, openX11 } from '../desktop/screen.ts'
import type { Screen, ScreenEnv } from '../desktop/screen.ts'

/** A program that shows no window for so long is taken as ready anyway: it may be loading. */
const WINDOW_MS = 30_000
const POLL_MS = 50
const INSTALLER_POLL_MS = 250
const CHECK_MS = 5_000

/** Resolves at the first window, or after WINDOW_MS without one. */
export async function windowShown(screen: Screen, signal: AbortSignal): Promise<void> {
  const end = performance.now() + WINDOW_MS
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

/**
 * Resolves at an installer's first window that somebody could answer. An unattended one works for hours with only a window
 * of one pixel, so this has no time limit. Wine uses X11 on both desktops.
 */
export async function installerWindowShown(env: ScreenEnv, signal: AbortSignal): Promise<void> {
  const hasWindow = async (): Promise<boolean> => {
    using display = await openX11(env)
    return await display.hasUsableWindow()
  }
  // The supervisor ends the installer if its desktop is gone.
  while (!(await hasWindow().catch(() => false))) {
    await pause(INSTALLER_POLL_MS, signal)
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
