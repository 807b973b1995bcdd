// SPDX-License-Identifier: Apache-2.0
// Tracks how far a viewer's socket is behind, by the marks that it has not returned. The send buffer cannot tell that,
// because the kernel and every proxy on the way queue data too. Time is a parameter.

import type { LinkReport } from '@nestri/protocol'

/** About the interval of WebRTC's transport-wide feedback, for which the congestion controller is tuned. */
const MARK_EVERY_MS = 25
/** A viewer whose oldest mark is overdue by more than this gets no media until it has returned all marks. */
export const MAX_QUEUE_MS = 250
/** A key frame alone can queue for longer, and skipping after it would only cause the next one. */
const MAX_QUEUE_AFTER_KEY_MS = 600
const AFTER_KEY_MS = 1_500

export class SendWindow {
  readonly #marks: { sentAtMs: number; bytesBefore: number }[] = []
  #markedAtMs = -Infinity
  #keyAtMs = -Infinity
  #sentBytes = 0
  #receivedBytes = 0
  #videoBytes = 0
  /** The shortest round trip since the queue was last empty, when the route may have changed. */
  #roundTripMs = 0
  #isRoundTripStale = true
  #isBehind = false

  /** Whether media may be sent now. */
  isOpen(nowMs: number): boolean {
    const [oldest] = this.#marks
    const limitMs = nowMs - this.#keyAtMs < AFTER_KEY_MS ? MAX_QUEUE_AFTER_KEY_MS : MAX_QUEUE_MS
    if (oldest === undefined && this.#isBehind) this.#isRoundTripStale = true
    this.#isBehind = oldest !== undefined && (this.#isBehind || nowMs - oldest.sentAtMs > this.#roundTripMs + limitMs)
    return !this.#isBehind
  }

  /** Counts a message that is about to be sent. Returns whether a mark with the time `nowMs` must go before it. */
  add(bytes: number, kind: 'key' | 'delta' | 'audio', nowMs: number): boolean {
    const isMarkDue = nowMs - this.#markedAtMs >= MARK_EVERY_MS
    if (isMarkDue) {
      this.#markedAtMs = nowMs
      this.#marks.push({ sentAtMs: nowMs, bytesBefore: this.#sentBytes })
    }
    if (kind === 'key') this.#keyAtMs = nowMs
    if (kind !== 'audio') this.#videoBytes += bytes
    this.#sentBytes += bytes
    return isMarkDue
  }

  /** Takes a returned mark. Returns undefined unless it is the oldest one, so a viewer cannot answer in advance. */
  onMark(sentAtMs: number, nowMs: number): LinkReport | undefined {
    const [mark] = this.#marks
    if (mark?.sentAtMs !== sentAtMs) return undefined
    this.#marks.shift()
    const ageMs = nowMs - sentAtMs
    this.#roundTripMs = this.#isRoundTripStale ? ageMs : Math.min(this.#roundTripMs, ageMs)
    this.#isRoundTripStale = false
    const report = {
      // The controller uses only changes of the delay, so the round trip can stand for the one-way delay.
      delayMs: ageMs,
      arrivedMs: nowMs,
      ageMs,
      receivedBytes: mark.bytesBefore - this.#receivedBytes,
      lostBytes: 0,
      inFlightBytes: this.#sentBytes - mark.bytesBefore,
      mediaBytes: this.#videoBytes,
    }
    this.#receivedBytes = mark.bytesBefore
    this.#videoBytes = 0
    return report
  }
}
