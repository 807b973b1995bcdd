// SPDX-License-Identifier: Apache-2.0
// Judges once a second whether the machine and its upload can afford the second rendition. Pure.

import type { EncoderLoad } from '../encoder/contract.ts'

/** Seconds in a row with each symptom, and without a sign of a short CPU. */
export type SecondHealth = Readonly<Record<'starved' | 'silent' | 'strained' | 'overloaded' | 'easy', number>>

export interface HealthInput {
  first: EncoderLoad
  second: EncoderLoad
  /** The share of frames that the first encoder missed while it was alone. */
  usualMissedShare: number
  /** Whether the first rendition leaves at least the lowest bitrate of the upload. */
  hasUpload: boolean
  mayShrink: boolean
}

export type Shortage = 'upload' | 'encoder' | 'cpu'

export const HEALTHY: SecondHealth = { starved: 0, silent: 0, strained: 0, overloaded: 0, easy: 0 }

/** Shares of frames that are missed beyond the usual. A smaller size is cheap, so it comes early. */
const STRAINED = { first: 0.1, second: 0.15 }
/** Giving up lowers the first player's bitrate, so a machine that is merely busy must not reach these. */
const OVERLOADED = { first: 0.2, second: 0.5 }
const SHRINK_AFTER_SECONDS = 3
/** Longer than a game's loading hitch, a GPU driver's start, or the climb after a cut of the upload. */
const GIVE_UP_AFTER_SECONDS = 5
/** The usual share is a mean over about so many seconds. */
const USUAL_SECONDS = 5

/** The next health, and what has to be done: a smaller size, or giving up for a shortage. */
export function judgeSecond(
  before: SecondHealth,
  { first, second, usualMissedShare, hasUpload, mayShrink }: HealthInput,
): { health: SecondHealth; verdict: 'keep' | 'shrink' | Shortage } {
  const exceeds = (limits: typeof STRAINED): boolean =>
    missedShare(first) - usualMissedShare > limits.first || missedShare(second) - usualMissedShare > limits.second
  const isSilent = second.frames === 0 && first.frames > 0
  const health = {
    starved: hasUpload ? 0 : before.starved + 1,
    silent: isSilent ? before.silent + 1 : 0,
    strained: exceeds(STRAINED) && !isSilent ? before.strained + 1 : 0,
    overloaded: exceeds(OVERLOADED) ? before.overloaded + 1 : 0,
    easy: exceeds(STRAINED) ? 0 : before.easy + 1,
  }
  if (health.starved >= GIVE_UP_AFTER_SECONDS) return { health, verdict: 'upload' }
  if (health.silent >= GIVE_UP_AFTER_SECONDS) return { health, verdict: 'encoder' }
  if (!mayShrink) return { health, verdict: health.overloaded >= GIVE_UP_AFTER_SECONDS ? 'cpu' : 'keep' }
  if (health.strained < SHRINK_AFTER_SECONDS) return { health, verdict: 'keep' }
  return { health: { ...health, strained: 0, overloaded: 0 }, verdict: 'shrink' }
}

/** The usual share after one more second of the first encoder alone. Seconds without a connection do not count. */
export function nextUsualShare(before: number, first: EncoderLoad): number {
  return first.frames === 0 ? before : before + (missedShare(first) - before) / USUAL_SECONDS
}

function missedShare({ frames, missed }: EncoderLoad): number {
  return missed / Math.max(1, frames + missed)
}
