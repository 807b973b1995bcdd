// SPDX-License-Identifier: Apache-2.0
// Congestion control by the link reports of our media worker.

import { controlLink, overrideLink, startLink } from '@nestri/protocol'
import type { LinkReport, LinkState } from '@nestri/protocol'
import type { LineController, LineDecision, LineLoad } from './line-controller.ts'

export class ReportController implements LineController<LinkReport> {
  /** The encoder makes the frame when its pause ends. */
  readonly healAfterMs = 0
  #state: LinkState

  constructor(targetKbps: number) {
    this.#state = startLink(targetKbps)
  }

  get targetKbps(): number {
    return this.#state.targetKbps
  }

  get usedKbps(): number {
    return this.#state.sentBits / 1_000
  }

  measure(report: LinkReport, load: LineLoad, atMs: number): LineDecision | undefined {
    const before = load.isFollowed ? this.#state : overrideLink(this.#state, load.sentKbps)
    const { state, decision } = controlLink(before, { report, atMs, range: load, encoderKbps: load.sentKbps })
    // Only loss that outlasts a real cut is random.
    this.#state = load.isFollowed ? state : { ...state, cutLoss: Math.min(state.cutLoss, before.cutLoss) }
    return decision && { ...decision, isSustained: false, isLosing: report.lostBytes > 0 }
  }

  override(targetKbps: number): void {
    this.#state = overrideLink(this.#state, targetKbps)
  }
}
