// SPDX-License-Identifier: Apache-2.0
// The interface of a player's media connection, whether the player is connected to this relay or to another one.

import type { LinkReport } from '@nestri/protocol'
import type { DataProducer } from 'mediasoup/types'

/** What is known of the way to a viewer. */
export interface LinkStats {
  /** Bandwidth that the congestion controller believes in, in kbit/s. */
  estimateKbps: number | undefined
  /** Newest round-trip time of the receiver's reports, in ms. */
  rttMs: number | undefined
  /** Share of packets lost by the feedback of the last seconds, the newest counting most, 0..1. */
  recentLossFraction: number
  packetsSent: number
  bytesSent: number
  packetsLost: number
}

export interface PlayerMedia {
  /** What the player sends, paused unless it has a seat. */
  readonly input: DataProducer | undefined
  readonly motion: DataProducer | undefined
  readonly connected: boolean
  readonly closed: boolean
  /** Measures the link; undefined while no video is sent on it, or when nothing new is known. */
  linkStats: () => Promise<LinkStats | undefined>
  /**
   * Calls `handler` with each link report, and without one when mediasoup's bandwidth estimate was made anew, until the
   * returned function is called.
   */
  onFeedback: (handler: (report: LinkReport | undefined) => void) => () => void
  /** Asks the origin for a key frame, as the viewer itself would by PLI; the origin throttles both. */
  requestKeyFrame: () => Promise<void>
  /** Calls `handler` when it is closed. */
  onClosed: (handler: () => void) => void
}
