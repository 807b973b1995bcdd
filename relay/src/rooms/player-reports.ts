// SPDX-License-Identifier: Apache-2.0
// Passes each player's report of their connection and presses to those who have the list of players open. Pages report
// only while somebody looks. No I/O: times are monotonic ms, and passed in.

import { MAX_LISTED_WAITING, MAX_SEATS, REPORT_WATCH_MS } from '@nestri/protocol'
import type { ReportAction } from '@nestri/protocol'
import type { RoomViewer } from './peers.ts'

type Watcher = Pick<RoomViewer, 'id' | 'send'>

/** Each report goes to every watcher, so their number bounds what one message costs. */
const MAX_WATCHERS = MAX_SEATS + MAX_LISTED_WAITING

export class PlayerReports {
  readonly #watchers = new Map<string, { viewer: Watcher; untilMs: number }>()

  /** @param isSeated whether the viewer has a seat. The reports of others are dropped */
  take(viewer: Watcher, action: ReportAction, isSeated: boolean, nowMs: number): void {
    if (action.type === 'seat-watch') {
      if (!this.isWanted(nowMs) || this.#watchers.size < MAX_WATCHERS || this.#watchers.has(viewer.id))
        this.#watchers.set(viewer.id, { viewer, untilMs: nowMs + REPORT_WATCH_MS })
    } else if (isSeated && this.isWanted(nowMs)) {
      for (const one of this.#watchers.values())
        one.viewer.send({ ...action, type: 'player-report', viewer: viewer.id })
    }
  }

  isWanted(nowMs: number): boolean {
    for (const [id, { untilMs }] of this.#watchers) if (untilMs <= nowMs) this.#watchers.delete(id)
    return this.#watchers.size > 0
  }

  leave(viewer: string): void {
    this.#watchers.delete(viewer)
  }
}
