// SPDX-License-Identifier: Apache-2.0
// What a card's hardware encoders did in their trial. Launcher and operator remember it, out of every game's reach.

import * as v from 'valibot'
import { counter, measure, shortText, text } from './message.ts'
import { VIDEO_FORMATS, videoFormat } from '../media/video-formats.ts'

/** One format, by one path from the desktop to the encoder. */
const pathTrial = v.object({
  format: videoFormat,
  zeroCopy: v.boolean(),
  /** GStreamer element, such as `vah264enc`. */
  encoder: shortText,
  /** Why it failed; empty if it passed. */
  problem: text,
  /** Median time from the capture of a frame until it is encoded; 0 if it failed. */
  frameMs: measure,
})
export type PathTrial = v.InferOutput<typeof pathTrial>

export const gpuVerdict = v.object({
  /** A digest of card, driver, their versions and ours. A verdict holds only for its key. */
  key: shortText,
  /** For people: the card as its driver names it. */
  card: text,
  atUnixMs: counter,
  /** A format or path that the card does not have is left out. */
  trials: v.pipe(v.array(pathTrial), v.maxLength(2 * VIDEO_FORMATS.length)),
})
export type GpuVerdict = v.InferOutput<typeof gpuVerdict>

/** Enough for the kinds of cards and drivers of a cluster. */
const MAX_VERDICTS = 8
const verdictList = v.pipe(v.array(gpuVerdict), v.maxLength(MAX_VERDICTS))

/** The reason of a streamer that is `waiting` for a trial. */
export const TRYING_GPU = "trying the GPU's encoders, once for this driver"
/** The longest that a trial takes, on a very slow machine. It fits into the 300 s that the operator waits for a room. */
export const MAX_TRIAL_MS = 240_000

/** Where a pod's init container leaves the verdict of its card for the runner. */
export const POD_VERDICT_FILE = '/run/nestri-gpu/verdicts.json'

/** Reads a JSON list of verdicts; undefined if the text is anything else. */
export function parseVerdicts(json: string): GpuVerdict[] | undefined {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), verdictList), json)
  return parsed.success ? parsed.output : undefined
}

/** The newest verdict of each key, newest first. The oldest are dropped. */
export function mergeVerdicts(...lists: readonly (readonly GpuVerdict[])[]): GpuVerdict[] {
  const all = lists.flat().toSorted((a, b) => b.atUnixMs - a.atUnixMs)
  return all.filter(({ key }, at) => all.findIndex((other) => other.key === key) === at).slice(0, MAX_VERDICTS)
}

/** Used-up encoder sessions and a busy machine also fail a trial. */
const FAILURE_HOLDS_MS = 24 * 3_600_000

/** A verdict without any encoder counts as a failure, because the driver may have been down. */
export function stillHolds({ trials, atUnixMs }: GpuVerdict, nowUnixMs: number): boolean {
  const hasPassed = trials.length > 0 && trials.every(({ problem }) => problem === '')
  return hasPassed || Math.abs(nowUnixMs - atUnixMs) < FAILURE_HOLDS_MS
}
