// SPDX-License-Identifier: Apache-2.0
// Sends `cap-bitrate` to one relay connection, within its rate limit: the relay ends a connection that exceeds it.

import { MESSAGES_BURST, MESSAGES_PER_SECOND } from '@nestri/protocol'
import type { ViewerMessage } from '@nestri/protocol'

/** Caps take at most half of the limit. */
const INTERVAL_MS = 2_000 / MESSAGES_PER_SECOND
const BURST_MS = (MESSAGES_BURST / 2) * INTERVAL_MS
/** Rises are rarer, which keeps the burst for cuts and pauses. */
const RISE_INTERVAL_MS = 2 * INTERVAL_MS
/** The relay ignores smaller changes. */
const MIN_CHANGE = 0.02

export class CapSender {
  readonly #send: (message: ViewerMessage) => boolean
  #sent = { maxKbps: Infinity, pausedUntilMs: -Infinity, atMs: -Infinity }
  #allowedAtMs = -Infinity

  constructor(send: (message: ViewerMessage) => boolean) {
    this.#send = send
  }

  /** What cannot be sent now is sent by a later call, if it still applies. */
  update(maxKbps: number, pausedUntilMs: number, atMs: number): void {
    const sent = this.#sent
    const pauseMs = pausedUntilMs > sent.pausedUntilMs ? Math.round(pausedUntilMs - atMs) : 0
    const isCut = maxKbps < sent.maxKbps * (1 - MIN_CHANGE)
    const isRise = maxKbps > sent.maxKbps * (1 + MIN_CHANGE) && atMs - sent.atMs >= RISE_INTERVAL_MS
    if (atMs < this.#allowedAtMs || !(pauseMs > 0 || isCut || isRise)) return
    if (!this.#send({ type: 'cap-bitrate', maxKbps, ...(pauseMs > 0 && { pauseMs }) })) return
    this.#sent = { maxKbps, pausedUntilMs, atMs }
    this.#allowedAtMs = Math.max(this.#allowedAtMs, atMs - BURST_MS) + INTERVAL_MS
  }
}
