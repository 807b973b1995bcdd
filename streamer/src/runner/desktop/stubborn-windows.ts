// SPDX-License-Identifier: Apache-2.0
// Finds resizable windows that keep returning to a size of their own, as Doom does to 4:3. They count as fixed until the
// stream's size changes.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution } from '@nestri/protocol'
import type { DesktopWindow } from './window-layout.ts'

/** More than one, because many games set their size once more while they start. */
const MAX_RESIZES = 2

export class StubbornWindows {
  #stubborn = new Set<number>()
  /** By window, the desktop size that it was last fitted to, and how often. */
  #resizes = new Map<number, { desktop: Resolution; count: number }>()
  #stream: Resolution | undefined

  /** Counts a resize. False = the window has undone enough of them, and is fixed from now on. */
  mayResize(window: number, desktop: Resolution): boolean {
    const before = this.#resizes.get(window)
    const count = before !== undefined && isDeepStrictEqual(before.desktop, desktop) ? before.count + 1 : 1
    this.#resizes.set(window, { desktop, count })
    if (count > MAX_RESIZES) this.#stubborn.add(window)
    return count <= MAX_RESIZES
  }

  /** The windows, with the stubborn ones limited to their current size. Forgets windows that are gone. */
  asFixed(windows: readonly DesktopWindow[], stream: Resolution): DesktopWindow[] {
    const known = isDeepStrictEqual(stream, this.#stream) ? windows.map(({ id }) => id) : []
    this.#stream = stream
    this.#stubborn = new Set(known.filter((id) => this.#stubborn.has(id)))
    this.#resizes = new Map([...this.#resizes].filter(([id]) => known.includes(id)))
    return windows.map((window) => {
      const size = { widthPx: window.rect.widthPx, heightPx: window.rect.heightPx }
      return this.#stubborn.has(window.id) && !window.isMaximized ? { ...window, min: size, max: size } : window
    })
  }
}
