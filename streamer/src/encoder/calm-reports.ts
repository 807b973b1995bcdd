// SPDX-License-Identifier: Apache-2.0
// Merges the link reports of a connection without loss or queue, because each one wakes the runner. The first sign of
// trouble passes at once, so congestion control reacts as soon as with every report. Pure.

import type { LinkReport } from '@nestri/protocol'

/** Feedback comes about every 50 ms, so this merges four reports. `controlLink` climbs at full speed up to 250 ms. */
const MERGED_MS = 175
/** Well below the queue that `controlLink` takes for a full connection. */
const TROUBLE_QUEUE_MS = 10
/**
 * 10 s of sending, in which the bitrate climbs back. `controlLink` needs single reports to see that loss has ended, so
 * a pause without reports must not count.
 */
const TROUBLE_LASTS_REPORTS = 200
/** The delay without a queue rises by 1 ms a second, to follow drifting clocks and longer routes. */
const DELAY_DRIFT = 0.001

/** For one connection. */
export class CalmReports {
  #emptyDelayMs = Infinity
  #troubledReports = 0
  #passedAtMs = -Infinity
  #takenAtMs = 0
  #held: LinkReport | undefined

  /** Returns the reports to pass on now, oldest first. No byte is lost or counted twice. */
  take(report: LinkReport, nowMs: number): LinkReport[] {
    const sinceMs = nowMs - this.#takenAtMs
    const held = this.#held && { ...this.#held, ageMs: this.#held.ageMs + sinceMs }
    this.#takenAtMs = nowMs
    this.#held = undefined
    this.#emptyDelayMs = Math.min(report.delayMs, this.#emptyDelayMs + sinceMs * DELAY_DRIFT)
    if (report.lostBytes > 0 || report.delayMs - this.#emptyDelayMs > TROUBLE_QUEUE_MS)
      this.#troubledReports = TROUBLE_LASTS_REPORTS
    // Merged with calm reports, the trouble would look smaller.
    if (this.#troubledReports > 0) {
      this.#troubledReports--
      return held === undefined ? [report] : [held, report]
    }
    const merged = held === undefined ? report : merge(held, report)
    if (nowMs - this.#passedAtMs < MERGED_MS) {
      this.#held = merged
      return []
    }
    this.#passedAtMs = nowMs
    return [merged]
  }
}

/** It has the times of the older one, so that its bytes dilute later loss no longer than they would have alone. */
function merge(older: LinkReport, newer: LinkReport): LinkReport {
  return {
    ...older,
    delayMs: Math.min(older.delayMs, newer.delayMs),
    receivedBytes: older.receivedBytes + newer.receivedBytes,
    mediaBytes: older.mediaBytes + newer.mediaBytes,
  }
}
