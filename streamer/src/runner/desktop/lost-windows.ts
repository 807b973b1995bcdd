// SPDX-License-Identifier: Apache-2.0
// Finds X11 windows that the compositor has missed. On a busy machine, labwc with wlroots 0.18 never shows up to 3 % of
// new windows. Neither drawing nor resizing brings one back, but mapping it again does.

import type { DesktopWindow } from './window-layout.ts'

/** Every new window is missing until its first frame has reached the compositor. */
const LOST_AFTER_MS = 3_000
/** A window can be missed twice in a row, but it may also just not draw. */
const MAX_REPORTS = 3

type Window = Pick<DesktopWindow, 'id' | 'role' | 'isMinimized'>

export class LostWindows {
  /** By missing window, when it counts as lost. */
  #dueAtMs = new Map<number, number>()
  /** By window, how often it was reported since it was last shown. */
  readonly #reports = new Map<number, number>()

  /** Whether `find` must be called again, even if no window changes. */
  get isWaiting(): boolean {
    return this.#dueAtMs.size > 0
  }

  /** The ids of the windows that have been missing from `shown` for too long. */
  find(windows: readonly Window[], shown: readonly number[], nowMs: number): number[] {
    for (const id of shown) this.#reports.delete(id)
    const due = windows
      .filter(({ id, role, isMinimized }) => role !== 'popup' && !isMinimized && !shown.includes(id))
      .filter(({ id }) => this.#reports.get(id) !== MAX_REPORTS)
      .map(({ id }) => [id, this.#dueAtMs.get(id) ?? nowMs + LOST_AFTER_MS] as const)
    this.#dueAtMs = new Map(due)
    const lost = due.filter(([, atMs]) => atMs <= nowMs).map(([id]) => id)
    for (const id of lost) {
      this.#dueAtMs.set(id, nowMs + LOST_AFTER_MS)
      this.#reports.set(id, (this.#reports.get(id) ?? 0) + 1)
    }
    return lost
  }
}
