// SPDX-License-Identifier: Apache-2.0
// Filters the relay's target bitrates before they reach the encoder. A decrease is applied at once, because the link is
// already full. Increases are delayed and small changes ignored. Encoders that need a key frame for each change are
// updated rarely. Pure.

import type { LiveBitrate } from '../pipeline/encoder-record.ts'

export interface BitrateRange {
  minKbps: number
  maxKbps: number
}

export interface BitrateGate {
  /** What the encoder was told last. */
  currentKbps: number
  /** When it was told, monotonic ms. */
  changedAtMs: number
  /** Whether that was a decrease. */
  wasCut: boolean
  /** When frames were last skipped because the line was full. */
  congestedAtMs: number
  /** Increases since then. */
  rises: number
  /** A target that waits for its time. */
  pendingKbps: number | undefined
}

interface Limits {
  /** Smaller changes are ignored, as shares of the current bitrate. */
  minCut: number
  minRise: number
  /** The largest step up, as a factor. */
  maxRise: number
  /**
   * The same for the first steps after congestion. While the encoder waits, the target climbs untested. A large step would
   * then overrun the line, and the key frame of each correction would cause the next one.
   */
  firstRises: readonly number[]
  /** On a full line, a cut goes to this share of the target, so that the line also has room for its key frame. */
  congestedShare: number
  cutAfterCutMs: number
  riseAfterCutMs: number
  riseAfterRiseMs: number
}

const LIMITS: Readonly<Record<LiveBitrate, Limits>> = {
  smooth: {
    minCut: 0.02,
    minRise: 0.02,
    maxRise: Infinity,
    firstRises: [],
    congestedShare: 1,
    cutAfterCutMs: 0,
    riseAfterCutMs: 100,
    riseAfterRiseMs: 100,
  },
  'key-frame': {
    minCut: 0.1,
    minRise: 0.25,
    maxRise: 1.6,
    firstRises: [1.15, 1.15, 1.25],
    congestedShare: 0.7,
    cutAfterCutMs: 500,
    riseAfterCutMs: 4_000,
    riseAfterRiseMs: 1_000,
  },
}

/** A small step that overruns the line takes so long to show as a queue. */
const FIRST_RISE_HOLD_MS = 2_000
/** Longer than a cut may have to wait. */
const CONGESTED_FOR_MS = 1_000

/** A gate for an encoder that starts at `startKbps`. */
export function openGate(startKbps: number, nowMs: number): BitrateGate {
  return {
    currentKbps: startKbps,
    changedAtMs: nowMs,
    wasCut: false,
    congestedAtMs: -Infinity,
    rises: Infinity,
    pendingKbps: undefined,
  }
}

/** The gate after frames were skipped for a full line. */
export function withCongestion(gate: BitrateGate, nowMs: number): BitrateGate {
  return { ...gate, congestedAtMs: nowMs, rises: 0 }
}

export type GateDecision =
  | { kind: 'none' }
  | { kind: 'set'; bitrateKbps: number }
  /** Ask again after `ms` with the pending target. */
  | { kind: 'wait'; ms: number }

/** What to do with a target. Targets outside the range are pulled into it. */
export function passTarget(
  gate: BitrateGate,
  { targetKbps, range, live, nowMs }: { targetKbps: number; range: BitrateRange; live: LiveBitrate; nowMs: number },
): { gate: BitrateGate; decision: GateDecision } {
  const bitrateKbps = Math.round(Math.max(range.minKbps, Math.min(range.maxKbps, targetKbps)))
  const limits = LIMITS[live]
  const isCut = bitrateKbps < gate.currentKbps
  const change = Math.abs(bitrateKbps - gate.currentKbps)
  const atEnd = bitrateKbps === range.minKbps || bitrateKbps === range.maxKbps
  if (change === 0 || (change < gate.currentKbps * (isCut ? limits.minCut : limits.minRise) && !atEnd)) {
    return { gate: { ...gate, pendingKbps: undefined }, decision: { kind: 'none' } }
  }
  const holdMs = gate.rises < limits.firstRises.length ? FIRST_RISE_HOLD_MS : limits.riseAfterRiseMs
  const [afterCutMs, afterRiseMs] = isCut ? [limits.cutAfterCutMs, 0] : [limits.riseAfterCutMs, holdMs]
  const waitMs = gate.changedAtMs + (gate.wasCut ? afterCutMs : afterRiseMs) - nowMs
  if (waitMs > 0) return { gate: { ...gate, pendingKbps: bitrateKbps }, decision: { kind: 'wait', ms: waitMs } }
  const currentKbps = Math.max(range.minKbps, Math.round(stepTowards(bitrateKbps, gate, limits, nowMs)))
  const pendingKbps = !isCut && currentKbps < bitrateKbps ? bitrateKbps : undefined
  return {
    gate: { ...gate, currentKbps, changedAtMs: nowMs, wasCut: isCut, rises: gate.rises + Number(!isCut), pendingKbps },
    decision: { kind: 'set', bitrateKbps: currentKbps },
  }
}

function stepTowards(targetKbps: number, gate: BitrateGate, limits: Limits, nowMs: number): number {
  const { currentKbps, rises, congestedAtMs } = gate
  if (targetKbps > currentKbps) return Math.min(targetKbps, currentKbps * (limits.firstRises[rises] ?? limits.maxRise))
  return targetKbps * (nowMs - congestedAtMs < CONGESTED_FOR_MS ? limits.congestedShare : 1)
}
