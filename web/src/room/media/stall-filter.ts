// SPDX-License-Identifier: Apache-2.0
// Decides which sound packets reach the browser's jitter buffer. That buffer stays as long as the worst recent delay,
// but does not grow after loss. So the backlog of a rare stall is dropped, and all else passes (ADR 39). Pure.

/** Opus always has an RTP clock of 48 kHz (RFC 7587 §4.1). */
const TICKS_PER_MS = 48
/** A shorter interruption passes: the jitter buffer hides most of it, and grows little. */
const STALL_MS = 50
/** The usual delay is the highest one of this period before a stall. */
const USUAL_WINDOW_MS = 500
/** A packet that exceeds the usual delay by no more than this is still in time. */
const IN_TIME_MS = 10
/** A backlog may take this long to drain, plus a multiple of its stall. After that the delay counts as lasting. */
const DRAIN_MS = 100
const DRAIN_PER_STALL = 1.2
/** After a longer stall, only a backlog that arrives at once is dropped. It is more likely that the sender paused. */
const LONGEST_STALL_MS = 2_500
/** A timestamp that goes back further belongs to a restarted encoder, not to a retransmission. */
const REORDER_MS = 2_000

/** Stalls are remembered about as long as the jitter buffer remembers them. */
const HISTORY_MS = 15_000
/** Stalls are steady jitter if they cost this much of the history. Even a short one costs an audible gap. */
const STEADY_COST_MS = 1_000
const LEAST_COST_MS = 150
/** They are also steady jitter from the third one within this period. */
const CLUSTER_MS = 1_500

interface Arrival {
  atMs: number
  /** Arrival time minus media time, from an arbitrary origin. */
  delayMs: number
}

interface Stall {
  atMs: number
  lengthMs: number
  isSteady: boolean
}

/** The filter of one stream. Only a gap in arrivals starts the dropping, and a deadline always ends it. */
export class StallFilter {
  #newest: (Arrival & { timestamp: number }) | undefined
  #passed: Arrival[] = []
  #lastAtMs = 0
  #stalls: Stall[] = []
  #backlog: { usualMs: number; untilMs: number } | undefined

  /** Whether the packet with this RTP timestamp is played. `atMs` is its arrival on a monotonic clock. */
  passes(timestamp: number, atMs: number): boolean {
    const before = this.#newest ?? { timestamp, atMs, delayMs: 0 }
    const gapMs = atMs - this.#lastAtMs
    this.#lastAtMs = atMs
    // The signed 32-bit difference survives a wrap.
    const mediaMs = ((timestamp - before.timestamp) | 0) / TICKS_PER_MS
    if (mediaMs < 0 && mediaMs > -REORDER_MS) return true
    const growthMs = mediaMs < 0 ? 0 : atMs - before.atMs - mediaMs
    const packet = { timestamp, atMs, delayMs: before.delayMs + growthMs }
    this.#newest = packet
    if (growthMs > STALL_MS && gapMs > STALL_MS) this.#onStall(atMs, growthMs)
    if (this.#isBacklog(packet, growthMs)) return false
    this.#backlog = undefined
    this.#passed.push(packet)
    while ((this.#passed[0]?.atMs ?? atMs) < atMs - USUAL_WINDOW_MS) this.#passed.shift()
    return true
  }

  #onStall(atMs: number, lengthMs: number): void {
    this.#stalls = this.#stalls.filter((stall) => atMs - stall.atMs < HISTORY_MS)
    // Much shorter stalls have not prepared the buffer for this one.
    const similar = this.#stalls.filter((stall) => stall.lengthMs >= lengthMs / 2)
    const isSteady = areSteady(similar, atMs)
    this.#stalls.push({ atMs, lengthMs, isSteady })
    // Once the buffer has grown, dropping would only add gaps.
    if (isSteady || similar.some((stall) => stall.isSteady)) return
    this.#backlog ??= {
      usualMs: Math.max(...this.#passed.map(({ delayMs }) => delayMs)),
      untilMs: atMs + DRAIN_MS + (lengthMs > LONGEST_STALL_MS ? 0 : lengthMs * DRAIN_PER_STALL),
    }
  }

  #isBacklog({ atMs, delayMs }: Arrival, growthMs: number): boolean {
    if (this.#backlog === undefined || atMs > this.#backlog.untilMs) return false
    // The buffer would also learn from the tail of a backlog, so the limit is strict while the delay falls.
    return delayMs - this.#backlog.usualMs > (growthMs < 0 ? IN_TIME_MS : STALL_MS)
  }
}

/** Whether a stall at `atMs` continues a pattern. The longest earlier one is free, because one outage is no pattern. */
function areSteady(earlier: readonly Stall[], atMs: number): boolean {
  const costs = earlier.map(({ lengthMs }) => Math.max(lengthMs, LEAST_COST_MS))
  const costMs = costs.reduce((sum, ms) => sum + ms, 0) - Math.max(0, ...costs)
  return costMs >= STEADY_COST_MS || earlier.filter((stall) => atMs - stall.atMs < CLUSTER_MS).length >= 2
}
