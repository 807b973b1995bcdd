// SPDX-License-Identifier: Apache-2.0
// What the two congestion controllers have in common: ReportController, and EstimateController for lines without reports.

import type { LinkDecision } from '@nestri/protocol'

/** All bitrates are those of the line, with parity and padding. */
export interface LineLoad {
  /** The bitrate that the viewer's video is made for. */
  sentKbps: number
  minKbps: number
  maxKbps: number
  /** False if the video follows another viewer's line. Each measurement then starts from `sentKbps`. */
  isFollowed: boolean
}

export interface LineDecision extends LinkDecision {
  /** The measurement covers seconds, so a cut needs no second one to confirm it. */
  isSustained: boolean
  /** The measurement has lost packets. */
  isLosing: boolean
}

export interface LineController<Measurement> {
  /** The bitrate that the line is believed to carry. */
  readonly targetKbps: number
  /** What was really sent in about the last second. */
  readonly usedKbps: number
  /** A key frame that a decision wants is requested after this time, when the queue has drained. */
  readonly healAfterMs: number
  /** Returns what changes, if anything. */
  measure: (measurement: Measurement, load: LineLoad, atMs: number) => LineDecision | undefined
  /** Sets the target, and keeps what is known about the line's delay. */
  override: (targetKbps: number) => void
}
