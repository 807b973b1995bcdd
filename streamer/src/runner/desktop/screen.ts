// SPDX-License-Identifier: Apache-2.0
// Checks for open windows on a room's desktop, X11 or Wayland.

import { readFileSync } from 'node:fs'
import { DeadlineError } from '@nestri/runtime'
import { openWayland } from './wayland-client.ts'
import { probeDisplay } from './x11-probe.ts'

/** The variables by which programs find a desktop. */
export type ScreenEnv = Readonly<Record<string, string>>

/** Whether a window is open. */
export interface Screen extends Disposable {
  hasWindow: () => Promise<boolean>
}

/** Looks at the desktop that `env` names. Throws where it does not answer. */
export async function openScreen(env: ScreenEnv): Promise<Screen> {
  const { WAYLAND_DISPLAY: socket } = env
  if (socket === undefined) return await openX11(env)
  const desktop = await openWayland(socket)
  return {
    hasWindow: async () => (await desktop.windows()).length > 0,
    [Symbol.dispose]: () => desktop[Symbol.dispose](),
  }
}

/**
 * Whether one of these processes is connected to the desktop, or, where only the compositor knows whose its windows are, any
 * window is open. undefined = the desktop cannot tell, or is gone.
 */
export async function isOnScreen(pids: readonly number[], env: ScreenEnv): Promise<boolean | undefined> {
  try {
    if (env['WAYLAND_DISPLAY'] !== undefined) {
      using screen = await openScreen(env)
      if (await screen.hasWindow()) return true
    }
    using display = await openX11(env)
    const clients = await display.clients()
    return clients === undefined ? undefined : pids.some((pid) => clients.includes(pid))
  } catch {
    // Whoever supervises it ends the game too.
    return undefined
  }
}

/** A desktop that is slow to answer works, often for the game. That is no reason to end either. */
export function isDesktopBusy(error: unknown): boolean {
  return error instanceof DeadlineError || (error instanceof Error && error.cause instanceof DeadlineError)
}

/** Connects to the X display that `env` names. */
export async function openX11(env: ScreenEnv): ReturnType<typeof probeDisplay> {
  const { DISPLAY: display = '', XAUTHORITY: authority } = env
  return await probeDisplay(display, authority === undefined ? undefined : readFileSync(authority))
}
