// SPDX-License-Identifier: Apache-2.0
// The display modes that a room's desktop offers to full-screen games, and who decides its size (ADR 17). Pure.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import { fitsInto, SMALLEST_MODE, withoutHelpers } from './window-layout.ts'
import type { DesktopWindow } from './window-layout.ts'

export const LARGEST_MODE: Resolution = { widthPx: 1920, heightPx: 1080 }
export const USUAL_MODES: readonly Resolution[] = (
  [
    [640, 480],
    [720, 480],
    [720, 576],
    [800, 600],
    [1024, 576],
    [1024, 768],
    [1152, 864],
    [1280, 720],
    [1280, 768],
    [1280, 800],
    [1280, 960],
    [1280, 1024],
    [1360, 768],
    [1366, 768],
    [1400, 1050],
    [1440, 900],
    [1440, 1080],
    [1600, 900],
    [1680, 1050],
    [1920, 1080],
  ] as const
).map(([widthPx, heightPx]) => ({ widthPx, heightPx }))

/** Whether a game may have this size. It can ask for any, and a huge desktop would exhaust the room's memory. */
export function isPlausibleMode(size: Resolution, stream: Resolution): boolean {
  const side = (key: keyof Resolution): number => Math.max(LARGEST_MODE[key], stream[key])
  return fitsInto(SMALLEST_MODE, size) && fitsInto(size, { widthPx: side('widthPx'), heightPx: side('heightPx') })
}

/** Many games replace their window when they change the mode. */
const WINDOWLESS_MS = 3_000

/** Tells whether the desktop has a mode that a game has set and still uses. */
export class GameMode {
  #desktop: Resolution
  #stream: Resolution
  #isSet = false
  #hadWindow = false
  #endsAtMs = Number.POSITIVE_INFINITY

  constructor(size: Resolution) {
    this.#desktop = size
    this.#stream = size
  }

  /** Whether `isKept` must be called again, even if no window changes. */
  get isWaiting(): boolean {
    return this.#isSet && Number.isFinite(this.#endsAtMs)
  }

  /** Call it when the runner itself has resized the desktop. */
  onResized(size: Resolution): void {
    this.#desktop = size
    this.#isSet = false
  }

  /** Whether the game has changed the mode since the last call of `isKept`. */
  isNew(desktop: Resolution): boolean {
    return !isDeepStrictEqual(desktop, this.#desktop)
  }

  /** Call it with each reading of the desktop. */
  isKept(windows: readonly DesktopWindow[], desktop: Resolution, stream: Resolution, nowMs: number): boolean {
    const hasWindow = withoutHelpers(windows).length > 0
    const isNewMode = this.isNew(desktop)
    if (isNewMode) this.#isSet = true
    // A game that is loading has had no window yet, and gets all the time that it needs.
    if (hasWindow) this.#endsAtMs = Number.POSITIVE_INFINITY
    else if (this.#hadWindow || (isNewMode && this.isWaiting)) this.#endsAtMs = nowMs + WINDOWLESS_MS
    const isRestored = isDeepStrictEqual(desktop, stream)
    const mayYield = !windows.some(({ isFullscreen }) => isFullscreen)
    if ((mayYield && (isRestored || !isDeepStrictEqual(stream, this.#stream))) || nowMs >= this.#endsAtMs)
      this.#isSet = false
    if (!this.#isSet) this.#endsAtMs = Number.POSITIVE_INFINITY
    this.#hadWindow = hasWindow
    this.#desktop = desktop
    this.#stream = stream
    return this.#isSet
  }
}
