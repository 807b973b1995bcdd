// SPDX-License-Identifier: Apache-2.0
// Makes the game fill the stream on the room's own desktop. After each change of a window or of the stream's size, it
// reads the windows and carries out what window-layout.ts decides. Nothing runs while a game fills the desktop.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import { messageOf, pause } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { Viewport } from '../../addon/options.ts'
import type { SharedScreen } from '../../stream/shared-screen.ts'
import { GameMode } from './display-modes.ts'
import { LostWindows } from './lost-windows.ts'
import { StubbornWindows } from './stubborn-windows.ts'
import type { WaylandDesktop, WaylandWindow } from './wayland-client.ts'
import {
  desktopSize,
  findOversized,
  fitsInto,
  fitWindows,
  lastMinimized,
  viewportOf,
  withoutHelpers,
} from './window-layout.ts'
import type { DesktopWindow, Oversized } from './window-layout.ts'
import type { X11Connection } from './x11-connection.ts'
import type { Resize } from './x11-randr.ts'
import {
  changeWindow,
  readPointer,
  readWindows,
  rectOf,
  remapWindow,
  warpPointer,
  watchWindows,
} from './x11-windows.ts'

/** Windows change in bursts; this is also how often the pointer is checked while a viewport is shown. */
const STEP_MS = 50
/** A request that has had no lasting effect is repeated after this time. */
const REPEAT_MS = 1_000
/** A game changes its mode and its window one after the other. What is done in between would undo one of them. */
const SETTLE_MS = 2_000

export interface WindowFitterOptions {
  x11: X11Connection
  /** The compositor, if the X server is Xwayland. */
  wayland?: WaylandDesktop
  resize: Resize
  /** The size beyond which the desktop cannot grow. */
  largest: Resolution
  /** Whether a window that is too large is usually followed by a mode of its size. */
  expectsModes: boolean
  screen: SharedScreen
  log: Logger
}

/** The desktop must have the size of `screen` when this is created. The caller closes the connections. */
export class WindowFitter implements Disposable {
  readonly #options: WindowFitterOptions
  readonly #stopping = new AbortController()
  readonly #unwatch: () => void
  /** When each request was last made. */
  readonly #requests = new Map<string, number>()
  readonly #stubborn = new StubbornWindows()
  readonly #lost = new LostWindows()
  #retry: NodeJS.Timeout | undefined
  #changed: PromiseWithResolvers<void> = Promise.withResolvers()
  #isStale = true
  #oversized: Oversized = new Map()
  readonly #gameMode: GameMode
  /** The size that was refused last, which is not asked for again. */
  #refused: Resolution | undefined
  /** The size that was set last. */
  #size: Resolution
  /** A game's mode that is still to be set. */
  #wanted: Resolution | undefined
  #settledAtMs = 0
  #windowCount = 0

  constructor(options: WindowFitterOptions) {
    this.#options = options
    this.#size = options.screen.framing.size
    this.#gameMode = new GameMode(options.screen.framing.size)
    this.#unwatch = options.screen.watch(() => this.#onChange())
    if (options.wayland !== undefined) options.wayland.onWindowChange = () => this.#onChange()
    void this.#run()
  }

  /** Sets a mode for a game that cannot do so itself. It lasts as long as one that the game had set. */
  setGameMode(size: Resolution): void {
    this.#wanted = size
    this.#onChange()
  }

  [Symbol.dispose](): void {
    this.#stopping.abort()
    this.#changed.resolve()
    clearTimeout(this.#retry)
    this.#unwatch()
    this.#options.screen.update({ viewport: null })
  }

  #onChange(): void {
    this.#isStale = true
    this.#changed.resolve()
  }

  async #run(): Promise<void> {
    const { x11, screen, log } = this.#options
    const { signal } = this.#stopping
    try {
      await watchWindows(x11, () => this.#onChange())
      while (!signal.aborted) {
        if (this.#isStale) await this.#fit()
        const { viewport } = screen.framing
        await (viewport === null ? this.#changed.promise : this.#confinePointer(viewport))
        await pause(STEP_MS, signal)
      }
    } catch (error) {
      // The desktop is gone, which its supervisor reports.
      log.debug({ error: messageOf(error) }, 'window fitting stopped')
      if (!signal.aborted) screen.update({ viewport: null })
    }
  }

  async #fit(): Promise<void> {
    const { x11, wayland, screen } = this.#options
    this.#isStale = false
    this.#changed = Promise.withResolvers()
    // In this order, so that each X11 window in the compositor's list is also in the second one.
    const listed = await wayland?.windowStates()
    const [found, root] = await Promise.all([readWindows(x11), rectOf(x11, x11.root)])
    if (root === undefined || this.#stopping.signal.aborted) return
    await this.#remapLost(found)
    const desktop = { widthPx: root.widthPx, heightPx: root.heightPx }
    const windows = this.#stubborn.asFixed(found, screen.framing.size)
    const managed = windows.filter(({ role }) => role !== 'popup')
    this.#windowCount = withoutHelpers(windows).length
    if (await this.#resize(windows, desktop)) return
    const actions = fitWindows(windows, desktop).filter((action) => this.#isDue(action, desktop))
    const minimized = listed === undefined ? lastMinimized(withoutHelpers(managed)) : undefined
    if (minimized !== undefined) actions.push({ kind: 'restore', window: minimized.id })
    for (const action of actions) {
      if (action.kind !== 'resize' || this.#stubborn.mayResize(action.window, desktop)) await changeWindow(x11, action)
    }
    if (listed !== undefined) await this.#fitWayland(listed, managed)
    // The viewport waits for the result, so that a window is not zoomed in just before it is resized.
    if (actions.length > 0) return this.#onChange()
    // The position of a Wayland program's window is not known.
    const hasWaylandWindow = listed !== undefined && listed.length > managed.length
    screen.update({ viewport: hasWaylandWindow ? null : viewportOf(windows, desktop) })
  }

  async #remapLost(windows: readonly DesktopWindow[]): Promise<void> {
    const { x11, wayland, log } = this.#options
    if (wayland === undefined) return
    const shown = await x11.property(x11.root, '_NET_CLIENT_LIST')
    for (const window of this.#lost.find(windows, shown, performance.now())) {
      log.info({ window }, 'the compositor does not show a window; mapping it again')
      remapWindow(x11, window)
    }
    if (this.#lost.isWaiting) this.#readAgainLater()
  }

  /** Gives the desktop the size that stream and windows need. Returns whether it is changing, and the windows must wait. */
  async #resize(windows: readonly DesktopWindow[], desktop: Resolution): Promise<boolean> {
    const { screen, wayland, largest, expectsModes } = this.#options
    const hasFirstOversized = this.#noteOversized(windows)
    const wanted = this.#wanted
    this.#wanted = undefined
    if (wanted !== undefined) {
      await this.#setSize(wanted)
      return true
    }
    // Xwayland learns of a new size only after a while.
    const present = wayland === undefined ? desktop : this.#size
    const nowMs = performance.now()
    if ((expectsModes && hasFirstOversized) || this.#gameMode.isNew(present)) this.#settledAtMs = nowMs + SETTLE_MS
    const isKept = this.#gameMode.isKept(windows, present, screen.framing.size, nowMs)
    if (this.#gameMode.isWaiting || nowMs < this.#settledAtMs) this.#readAgainLater()
    if (nowMs < this.#settledAtMs) {
      screen.update({ viewport: null })
      return true
    }
    const size = desktopSize(screen.framing.size, this.#oversized, largest)
    if (isKept || isDeepStrictEqual(size, present) || isDeepStrictEqual(size, this.#refused)) return false
    await this.#setSize(size)
    this.#gameMode.onResized(this.#size)
    return true
  }

  /** Returns whether a window is too large now, and none was before. */
  #noteOversized(windows: readonly DesktopWindow[]): boolean {
    const { screen, largest, log } = this.#options
    const before = this.#oversized
    this.#oversized = findOversized(windows, screen.framing.size, before)
    for (const [id, need] of this.#oversized) {
      if (fitsInto(need, largest) || isDeepStrictEqual(need, before.get(id))) continue
      const sizes = `a window of ${need.widthPx}x${need.heightPx} is cut off at ${largest.widthPx}x${largest.heightPx}`
      log.warn(`${sizes}; raise display.widthPixels and display.heightPixels, or lower the game's resolution`)
    }
    return before.size === 0 && this.#oversized.size > 0
  }

  async #setSize(size: Resolution): Promise<void> {
    const { screen, resize, log } = this.#options
    screen.update({ viewport: null })
    try {
      await resize(size)
      this.#size = size
      this.#refused = undefined
    } catch (error) {
      this.#refused = size
      log.warn(`the desktop keeps its size: ${messageOf(error)}`)
    }
    this.#onChange()
  }

  /** The compositor tells neither sizes nor size limits, so each Wayland window without a parent is maximized. */
  async #fitWayland(listed: readonly WaylandWindow[], ofX11: readonly DesktopWindow[]): Promise<void> {
    const { wayland } = this.#options
    const minimized = lastMinimized(listed)
    if (minimized !== undefined) await wayland?.ask(minimized.id, 'restore')
    if (listed.length <= ofX11.length) return
    for (const { id, appId, hasParent, isMaximized, isMinimized, isFullscreen } of listed) {
      const isX11 = ofX11.some(({ classNames }) => classNames.includes(appId))
      if (isX11 || hasParent || isMaximized || isMinimized || isFullscreen || !this.#isDue('maximize', id)) continue
      await wayland?.ask(id, 'maximize')
    }
  }

  /** Whether a request may be made now. Either way, the windows are read again when it may be repeated. */
  #isDue(...request: readonly unknown[]): boolean {
    const nowMs = performance.now()
    for (const [old, atMs] of this.#requests) if (nowMs - atMs > REPEAT_MS) this.#requests.delete(old)
    const key = JSON.stringify(request)
    const isDue = !this.#requests.has(key)
    if (isDue) this.#requests.set(key, nowMs)
    this.#readAgainLater()
    return isDue
  }

  #readAgainLater(): void {
    clearTimeout(this.#retry)
    this.#retry = setTimeout(() => this.#onChange(), REPEAT_MS + STEP_MS).unref()
  }

  /** A captured mouse moves the pointer by distances, and so could take it out of sight. */
  async #confinePointer(viewport: Viewport): Promise<void> {
    const { x11, wayland } = this.#options
    const pointer = await readPointer(x11)
    const x = Math.max(viewport.x, Math.min(pointer.x, viewport.x + viewport.widthPx - 1))
    const y = Math.max(viewport.y, Math.min(pointer.y, viewport.y + viewport.heightPx - 1))
    const isOutside = x !== pointer.x || y !== pointer.y
    if (wayland === undefined) return isOutside ? warpPointer(x11, x, y) : undefined
    // Xwayland sees the pointer only over its windows. Between two of them, the pointer must be able to cross.
    if (isOutside || (!pointer.isOverWindow && this.#windowCount === 1)) wayland.movePointer(x, y, viewport.desktop)
  }
}
