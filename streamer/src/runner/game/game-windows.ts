// SPDX-License-Identifier: Apache-2.0
// Finds the game's windows and asks them to close. On the room's own desktop, every window is the game's. On an
// existing desktop, only those that the X server attributes to the game's processes are.

import { openX11 } from '../desktop/screen.ts'
import type { ScreenEnv } from '../desktop/screen.ts'
import { openWayland } from '../desktop/wayland-client.ts'
import type { WaylandDesktop } from '../desktop/wayland-client.ts'
import type { X11Probe } from '../desktop/x11-probe.ts'

export interface GameWindow {
  /** The same in each list of one connection. */
  id: string
  /** Undefined where the window does not take such requests. */
  askToClose: (() => Promise<void>) | undefined
}

export interface GameWindows extends Disposable {
  list: () => Promise<GameWindow[]>
}

export interface GameDesktop {
  screen: ScreenEnv
  /** Whether the desktop was there before the room and has windows of other programs. */
  isBorrowed: boolean
}

/**
 * Connects to the game's desktop. Throws where that does not answer.
 * @param pids gives the game's processes
 */
export async function openGameWindows(desktop: GameDesktop, pids: () => readonly number[]): Promise<GameWindows> {
  const { screen, isBorrowed } = desktop
  using stack = new DisposableStack()
  const x11 = screen['DISPLAY'] === undefined ? undefined : stack.use(await openX11(screen))
  // A compositor does not tell whose its windows are.
  const socket = isBorrowed ? undefined : screen['WAYLAND_DISPLAY']
  const wayland = socket === undefined ? undefined : stack.use(await openWayland(socket))
  const list = async (): Promise<GameWindow[]> => {
    const ofX11 = x11 === undefined ? [] : await x11Windows(x11, isBorrowed ? pids : undefined)
    const all = wayland === undefined ? [] : await waylandWindows(wayland)
    // The compositor lists X11 windows too, but it disconnects the owner of one that takes no close request. So it is used
    // only where there are other windows as well.
    return all.length > ofX11.length ? all : ofX11
  }
  const connections = stack.move()
  return { list, [Symbol.dispose]: () => connections.dispose() }
}

/** The windows of `owners`, or all where none are given. */
async function x11Windows(x11: X11Probe, owners: (() => readonly number[]) | undefined): Promise<GameWindow[]> {
  if (owners !== undefined && (await x11.clients()) === undefined) return []
  const windows = await x11.windows()
  const pids = owners?.()
  const found: GameWindow[] = []
  for (const { id, closable } of windows) {
    if (pids !== undefined && !pids.includes((await x11.ownerOf(id)) ?? 0)) continue
    found.push({ id: `x11-${id}`, askToClose: closable ? async () => await x11.askToClose(id) : undefined })
  }
  return found
}

async function waylandWindows(wayland: WaylandDesktop): Promise<GameWindow[]> {
  const windows = await wayland.windows()
  return windows.map((id) => ({ id: `wayland-${id}`, askToClose: async () => await wayland.askToClose(id) }))
}
