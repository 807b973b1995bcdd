// SPDX-License-Identifier: Apache-2.0
// Detects a full line behind a buffer that is too short for the congestion controller to see a queue. Such a buffer drops
// the end of each frame first. That is parity, whose loss apps do not report, so the loss looks small and random. Pure.

import type { LinkState } from '@nestri/protocol'

/** Random loss and outages come without even this much of a queue in so many reports. */
const SHORT_QUEUE_MS = 6
const QUEUED_SHARE = 0.4
/** The controller forgets its samples at a cut, so fewer mean that it has just reacted. */
const MIN_SAMPLES = 10
/** Deeper than the controller's cuts: the buffer must also have room for a key frame. */
const CUT_SHARE = 0.7
/** A buffer below one frame shows no queue at all. It shows in frames that are lost again within this time. */
const REPEATED_MS = 2_500
/** Heavy random loss looks the same. Smaller frames survive it better too, as long as two packets of parity fit. */
const MIN_PACKETS_WITHOUT_QUEUE = 4

export interface FrameLoss {
  sincePreviousMs: number
  sentKbps: number
  /** What one packet in each frame takes of the line. */
  packetKbps: number
}

/** The state after a second in which the app has lost a frame. */
export function afterFrameLoss(state: LinkState, { sincePreviousMs, sentKbps, packetKbps }: FrameLoss): LinkState {
  const { samples, episode } = state
  if (episode !== undefined || samples.length < MIN_SAMPLES) return state
  const hasQueue = samples.filter(({ queueMs }) => queueMs > SHORT_QUEUE_MS).length >= samples.length * QUEUED_SHARE
  if (!hasQueue && sincePreviousMs > REPEATED_MS) return state
  const targetKbps = Math.max(packetKbps * (hasQueue ? 1 : MIN_PACKETS_WITHOUT_QUEUE), sentKbps * CUT_SHARE)
  return targetKbps < state.targetKbps ? { ...state, targetKbps, fullAtKbps: Math.max(targetKbps, sentKbps) } : state
}
