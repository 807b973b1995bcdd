// SPDX-License-Identifier: Apache-2.0
// Chooses one viewer's rendition, and when to probe its line for a better one. Pure.
// docs/adr/0026-the-second-rendition.md explains the design.

import type { Rendition, Renditions } from '@nestri/protocol'
import type { LineDecision } from './line-controller.ts'

/** Bitrates here are those of video, without parity. */
export interface Situation extends Renditions {
  atMs: number
  seat: number | undefined
  /** The viewer's own limit. */
  ceilingKbps: number
  /** The share of the line that parity and the choice "smoother" leave for the video. */
  videoShare: number
  /** What the line's controller believes that it carries. */
  fitsKbps: number
  /** Whether video or padding has followed `fitsKbps` until now. Otherwise only a cut makes it meaningful. */
  wasFollowed: boolean
  /** What was really sent on it in about the last second. */
  usedKbps: number
  /** Without padding, only trying a better rendition shows whether the line carries it. */
  canPad: boolean
  /** The line was found full just now. */
  cut: Pick<LineDecision, 'pauseMs' | 'isSustained' | 'isLosing'> | undefined
}

export interface Choice {
  readonly rendition: Rendition
  /** After a move down, the viewer gets no video until then, so that the queue on its line drains. */
  readonly drainsUntilMs: number
  /** Cuts that no encoder has followed, without a long gap between them. */
  readonly congestion: { readonly sinceMs: number; readonly lastMs: number } | undefined
  /** Since when the line has not been full and the target has stood still, so that the video teaches nothing new. */
  readonly steady: { readonly sinceMs: number; readonly kbps: number }
  /** Since when the viewer has had as high a bitrate as the better rendition needs. */
  readonly provenSinceMs: number | undefined
  readonly probeSinceMs: number | undefined
  /** Before the next probe or move up. It doubles with each failure. */
  readonly waitMs: number
  readonly roseAtMs: number
  /** What was sent when the viewer lost its video. A calm game or a WHIP publisher sends far less than its target. */
  readonly failedKbps: number
}

/** A line that takes less than this share of the stream is left at once. Wi-Fi stalls cause cuts to about 0.8. */
const FAR_TOO_THIN_SHARE = 0.65
const FAR_TOO_THIN_MS = 40
/** Otherwise the queue must stand for longer than a key frame or a stall can explain. */
const TOO_THIN_MS = 600
/** Video is taken away only from a line that keeps overflowing or stays far behind. A longer route is still watchable. */
const HOPELESS_MS = 1_500
const HOPELESS_QUEUE_MS = 200
const CONGESTION_GAP_MS = 400
/** More than the time between two reports, so that the next one can extend the drain. */
const MIN_DRAIN_MS = 120
const STEADY_TOLERANCE = 0.05
const MIN_WAIT_MS = 3_000
const MAX_WAIT_MS = 24_000
/** A failed try stalls the viewer and costs everybody a key frame, so it is much rarer than a probe. */
const TRY_WAIT_FACTOR = 6
/** A move down within this time of a move up counts as a failure. */
const SETTLED_MS = 60_000
/** A probe must hold this multiple of the better rendition's bitrate for so long. */
const PROBE_MARGIN = 1.1
const PROBE_HOLD_MS = 1_500
const MAX_PROBE_MS = 15_000
/** Bitrates move in steps of 2 %. */
const SAME_SHARE = 0.97

/** Every connection begins with the first rendition. */
export function startChoice(atMs: number): Choice {
  return {
    rendition: 'first',
    drainsUntilMs: -Infinity,
    congestion: undefined,
    steady: { sinceMs: atMs, kbps: 0 },
    provenSinceMs: undefined,
    probeSinceMs: undefined,
    waitMs: MIN_WAIT_MS,
    roseAtMs: -Infinity,
    failedKbps: Infinity,
  }
}

/** Whether the viewer has a say in the bitrate of its rendition. */
export function leads({ rendition }: Choice, { seat, hasSecond, hasPlayersOnSecond }: Situation): boolean {
  if (rendition === 'first') return seat === 0 || (seat !== undefined && !hasSecond)
  return rendition === 'second' && (seat !== undefined || !hasPlayersOnSecond)
}

/** The bitrate of the viewer's rendition; 0 if there is none yet. */
export function streamKbps({ rendition }: Choice, { firstKbps, secondKbps }: Renditions): number {
  return { first: firstKbps, second: secondKbps, none: 0 }[rendition]
}

/** What a probe has to reach, and where the viewer goes then; undefined if there is nothing to gain. */
export function goalOf(choice: Choice, situation: Situation): { rendition: Rendition; kbps: number } | undefined {
  const { range, firstKbps, secondKbps, hasSecond, hasPlayersOnSecond, ceilingKbps, fitsKbps } = situation
  if (choice.rendition === 'none') {
    const lowestKbps = hasPlayersOnSecond ? secondKbps : range.minKbps
    const kbps = Math.max(range.minKbps, Math.min(choice.failedKbps, hasSecond ? lowestKbps : firstKbps))
    return { rendition: hasSecond ? 'second' : 'first', kbps: kbps * PROBE_MARGIN }
  }
  if (choice.rendition === 'second' && ceilingKbps >= firstKbps) {
    return { rendition: 'first', kbps: firstKbps * PROBE_MARGIN }
  }
  // A calm scene sends too little to win back the bitrate that a dip of the line has cost.
  const kbps = Math.min(range.startKbps, ceilingKbps) * situation.videoShare
  const isLow = fitsKbps < kbps * SAME_SHARE && fitsKbps * SAME_SHARE <= streamKbps(choice, situation)
  const isWanted = leads(choice, situation) && situation.canPad && (isLow || choice.probeSinceMs !== undefined)
  return isWanted ? { rendition: choice.rendition, kbps } : undefined
}

/** The next choice. To be called after each measurement and each change of the room, and about twice a second. */
export function choose(choice: Choice, situation: Situation): Choice {
  const required = requiredRendition(choice.rendition, situation)
  if (required !== choice.rendition) return moved(choice, required, situation)
  return situation.cut === undefined ? rise(choice, situation) : onCut(choice, situation, situation.cut)
}

/** Where the seat, the runner and the viewer's ceiling put it, whatever its line does. */
function requiredRendition(rendition: Rendition, situation: Situation): Rendition {
  const { seat, hasSecond, ceilingKbps, firstKbps, fitsKbps, range } = situation
  if (seat === 0 || (seat !== undefined && !hasSecond)) return 'first'
  if (rendition === 'none') return seat === undefined ? 'none' : 'second'
  if (!hasSecond) return rendition === 'second' ? 'none' : 'first'
  // It has held the first rendition down, which would now flood its line.
  const isKnownThin = situation.wasFollowed && fitsKbps < range.startKbps * FAR_TOO_THIN_SHARE
  return isKnownThin || ceilingKbps < firstKbps * SAME_SHARE ? 'second' : rendition
}

function moved({ waitMs, roseAtMs }: Choice, rendition: Rendition, { atMs }: Situation): Choice {
  return { ...startChoice(atMs), rendition, waitMs, roseAtMs }
}

function probeFailed(choice: Choice, { atMs, fitsKbps }: Situation): Choice {
  return {
    ...choice,
    steady: { sinceMs: atMs, kbps: fitsKbps },
    probeSinceMs: undefined,
    provenSinceMs: undefined,
    waitMs: Math.min(MAX_WAIT_MS, choice.waitMs * 2),
  }
}

function onCut(before: Choice, situation: Situation, cut: NonNullable<Situation['cut']>): Choice {
  const { atMs, fitsKbps, seat, range } = situation
  if (before.probeSinceMs !== undefined) return probeFailed(before, situation)
  const choice = { ...before, steady: { sinceMs: atMs, kbps: fitsKbps } }
  if (choice.rendition === 'none') return choice
  if (atMs < choice.drainsUntilMs) return { ...choice, drainsUntilMs: atMs + Math.max(1, cut.pauseMs) }
  if (!leads(choice, situation)) return onCongestion(choice, situation, cut)
  // Its pauses would stall the other spectators.
  const isBelowRange = seat === undefined && fitsKbps < range.minKbps * FAR_TOO_THIN_SHARE
  return isBelowRange ? movedDown(choice, 'none', situation) : choice
}

/** No encoder follows this cut, so the viewer has to leave its rendition if the congestion lasts. */
function onCongestion(choice: Choice, situation: Situation, cut: NonNullable<Situation['cut']>): Choice {
  const { atMs, fitsKbps, hasSecond } = situation
  const share = fitsKbps / streamKbps(choice, situation)
  const canMove = choice.rendition === 'first' && hasSecond
  if (!canMove && !cut.isLosing && cut.pauseMs < HOPELESS_QUEUE_MS) return choice
  const { congestion } = choice
  const sinceMs = congestion !== undefined && atMs - congestion.lastMs <= CONGESTION_GAP_MS ? congestion.sinceMs : atMs
  const moveAfterMs = share < FAR_TOO_THIN_SHARE ? FAR_TOO_THIN_MS : TOO_THIN_MS
  if (cut.isSustained || atMs - sinceMs >= (canMove ? moveAfterMs : HOPELESS_MS)) {
    return movedDown(choice, canMove ? 'second' : 'none', situation)
  }
  return { ...choice, congestion: { sinceMs, lastMs: atMs } }
}

function movedDown(choice: Choice, rendition: Rendition, situation: Situation): Choice {
  const { atMs, usedKbps, cut } = situation
  return {
    ...moved(choice, rendition, situation),
    drainsUntilMs: atMs + Math.max(MIN_DRAIN_MS, cut?.pauseMs ?? 0),
    waitMs: atMs - choice.roseAtMs < SETTLED_MS ? Math.min(MAX_WAIT_MS, choice.waitMs * 2) : MIN_WAIT_MS,
    failedKbps: usedKbps,
  }
}

function rise(choice: Choice, situation: Situation): Choice {
  const { atMs, fitsKbps, firstKbps, canPad } = situation
  const goal = goalOf(choice, situation)
  if (goal === undefined) return { ...choice, probeSinceMs: undefined, provenSinceMs: undefined }
  const risen = { ...moved(choice, goal.rendition, situation), roseAtMs: atMs }
  if (hasLasted(choice.probeSinceMs, MAX_PROBE_MS, atMs)) return probeFailed(choice, situation)
  if (choice.probeSinceMs !== undefined) {
    const provenSinceMs = sinceWhen(fitsKbps >= goal.kbps * SAME_SHARE, choice.provenSinceMs, atMs)
    // The line has changed, so failed probes say nothing about it. A recent move that did not last keeps the wait long.
    const waitMs = atMs - choice.roseAtMs < SETTLED_MS + choice.waitMs ? choice.waitMs : MIN_WAIT_MS
    return hasLasted(provenSinceMs, PROBE_HOLD_MS, atMs) ? { ...risen, waitMs } : { ...choice, provenSinceMs }
  }
  const isAtFirst = choice.rendition === 'second' && streamKbps(choice, situation) >= firstKbps * SAME_SHARE
  const provenSinceMs = sinceWhen(isAtFirst, choice.provenSinceMs, atMs)
  if (hasLasted(provenSinceMs, choice.waitMs, atMs)) return risen
  const steady = steadyOf(choice, situation)
  if (isAtFirst || atMs - steady.sinceMs < choice.waitMs * (canPad ? 1 : TRY_WAIT_FACTOR)) {
    return { ...choice, steady, provenSinceMs }
  }
  return canPad ? { ...choice, probeSinceMs: atMs, provenSinceMs: undefined } : risen
}

/** While the target climbs with the video, the video is the probe. */
function steadyOf(choice: Choice, situation: Situation): Choice['steady'] {
  const { atMs, fitsKbps } = situation
  const isClimbing = leads(choice, situation) && fitsKbps > choice.steady.kbps * (1 + STEADY_TOLERANCE)
  return isClimbing ? { sinceMs: atMs, kbps: fitsKbps } : choice.steady
}

function sinceWhen(holds: boolean, sinceMs: number | undefined, atMs: number): number | undefined {
  return holds ? (sinceMs ?? atMs) : undefined
}

function hasLasted(sinceMs: number | undefined, ms: number, atMs: number): boolean {
  return sinceMs !== undefined && atMs - sinceMs >= ms
}
