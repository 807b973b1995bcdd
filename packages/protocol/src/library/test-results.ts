// SPDX-License-Identifier: Apache-2.0
// The record that each tester's session leaves (ADR 72). Testers and their games wrote its texts, so they are untrusted.

import * as v from 'valibot'

/** Beyond `records` or `bytes`, the link with the most data loses its oldest records. */
export const RESULT_LIMITS = {
  records: 5_000,
  /** Compressed. A Secret holds 1 MiB, and base64 adds a third. */
  bytes: 750_000,
  days: 180,
  feedbackChars: 1_000,
  /** The end of a crashed game's output. */
  outputChars: 2_000,
} as const

/**
 * How a tester's session has ended.
 * - `left`: the tester ended it. `quit`: the game ended without an error.
 * - `crashed`: the game failed. `not-started`: game or room failed before the game showed a window.
 * - `time`: their minutes ran out. `expired` and `revoked`: the link ended.
 * - `host`: the host ended it. `closed`: the library closed. `unavailable`: the game was hidden or became unfit.
 * - `idle`: the tester was away. `untouched`: they sent no input. `unreachable`: no video reached their browser.
 * - `interrupted`: the server or the room stopped.
 */
export const TEST_ENDS = [
  'left',
  'quit',
  'crashed',
  'not-started',
  'time',
  'expired',
  'revoked',
  'host',
  'closed',
  'unavailable',
  'idle',
  'untouched',
  'unreachable',
  'interrupted',
] as const
export type TestEnd = (typeof TEST_ENDS)[number]

/** What slows a game down, as the page's statistics name it. */
export const SLOW_CAUSES = ['loss', 'rtt', 'input', 'decoder', 'encoder', 'jitter', 'game', 'bitrate'] as const
export type SlowCause = (typeof SLOW_CAUSES)[number]

function upTo(max: number): v.GenericSchema<number> {
  return v.pipe(v.number(), v.minValue(0), v.maxValue(max))
}

/** What a visible page with video has just measured. `cause` is missing if the game ran well. */
export const lagSample = v.object({
  roundTripMs: upTo(60_000),
  lossPercent: upTo(100),
  fps: upTo(1_000),
  cause: v.exactOptional(v.picklist(SLOW_CAUSES)),
})
export type LagSample = v.InferOutput<typeof lagSample>

export interface TestResult {
  /** The id of the session, which is also its room's name. */
  session: string
  game: string
  /** As in `BuildView`. */
  build: string
  /** The link's id. */
  link: string
  /** Empty if the link has none. */
  linkName: string
  /** The visitor's number within the link, from 1. */
  tester: number
  startedUnixMs: number
  /** Only the time in which video reached the tester, and the game was not paused. */
  playedSeconds: number
  /** Missing while the session runs. */
  end?: TestEnd
  crashes: number
  /** Why it failed, as a sentence for the host. */
  detail?: string
  /** The game's last lines before its last crash. */
  output?: string
  /** Means of the page's samples. `slowPercent` of them had a cause, and `cause` was the most frequent one. */
  lag?: { roundTripMs: number; lossPercent: number; fps: number; slowPercent: number; cause?: SlowCause }
  /** From 1 to 5. */
  rating?: number
  feedback?: string
  /** Those that were collected and are still kept. */
  files?: { name: string; bytes: number }[]
  /** Sentences on files that were left out or dropped. */
  filesNote?: string
}

export interface TestResults {
  /** The newest first. */
  results: TestResult[]
  /** How many records of the whole library the limits have dropped so far. */
  dropped: number
}
