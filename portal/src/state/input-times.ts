// SPDX-License-Identifier: Apache-2.0
// When each room last got input, judged by the counters in its runner's stats. No input itself reaches the portal.

export interface InputCount {
  room: string
  count: number
}

export class InputTimes {
  readonly #now: () => number
  #rooms = new Map<string, { count: number; sinceMs: number }>()

  constructor(now: () => number) {
    this.#now = now
  }

  /** Replaces all reports. Any change counts as input, because a restarted runner counts from zero. So does a gap. */
  set(reports: readonly InputCount[]): void {
    const before = this.#rooms
    this.#rooms = new Map()
    for (const [room, ofRelays] of Map.groupBy(reports, (report) => report.room)) {
      const count = ofRelays.reduce((sum, report) => sum + report.count, 0)
      const known = before.get(room)
      this.#rooms.set(room, known?.count === count ? known : { count, sinceMs: this.#now() })
    }
  }

  /** Undefined while nothing reports on the room. */
  lastMs(room: string): number | undefined {
    return this.#rooms.get(room)?.sinceMs
  }
}
