// SPDX-License-Identifier: Apache-2.0
// Decides how much redundancy a player's line gets. Only random loss counts: parity would add to congestion, and cannot
// bridge an outage. Pure. docs/adr/0027-forward-error-correction.md explains the design.

import type { LinkReport } from './link-control.ts'

interface Sample extends LinkReport {
  atMs: number
}

export interface ParityState {
  /** Bytes of parity for 100 bytes of video. */
  readonly percent: number
  /** Whether each sound packet is sent twice. */
  readonly repeatsSound: boolean
  /** What both add, in bytes per byte of video. */
  readonly share: number
  readonly samples: readonly Sample[]
  /** When the viewer asked for lost sound. */
  readonly soundLostAtMs: readonly number[]
}

export const NO_PARITY: ParityState = { percent: 0, repeatsSound: false, share: 0, samples: [], soundLostAtMs: [] }

const WINDOW_MS = 6_000
/** Loss behind a queue of this length is congestion. */
const QUEUE_MS = 25
/** A report that lost more than this share, and more than a few packets, shows an outage or an overflowing buffer. */
const BURST_SHARE = 0.25
const BURST_BYTES = 5_000
/** Losses that are closer together are one event. */
const EVENT_GAP_MS = 200
/** Starting takes more than going on, so that parity does not flap. */
const START = { events: 3, loss: 0.003 }
const KEEP = { events: 1, loss: 0.001 }
/** The percentage grows with the root of the loss: 20 at 1 %, 35 at 3 %. */
const PERCENT_PER_ROOT_LOSS = 200
const MAX_PERCENT = 35
/** Each change moves the encoder's bitrate, so small ones are ignored. */
const STEP_PERCENT = 5
/** Stereo at its default bitrate, with packet headers. */
const SOUND_KBPS = 180
/** The sound's share is taken of at least this much video. A still scene would otherwise lose most of its target. */
const MIN_VIDEO_KBPS = 1_500

/** The state after a link report at the monotonic time `atMs`. Everything is off within 6 s of the last loss. */
export function controlParity(state: ParityState, report: LinkReport, atMs: number): ParityState {
  const samples = [...state.samples.filter((sample) => sample.atMs > atMs - WINDOW_MS), { ...report, atMs }]
  const baseMs = Math.min(...samples.map(({ delayMs }) => delayMs))
  const isSteady = (sample: LinkReport): boolean => sample.delayMs - baseMs < QUEUE_MS && !isBurst(sample)
  const percent = nextPercent(state.percent, samples.filter(isSteady))
  const soundLostAtMs = isSteady(report) ? state.soundLostAtMs.filter((ms) => ms > atMs - WINDOW_MS) : []
  const repeatsSound = percent > 0 || soundLostAtMs.length >= (state.repeatsSound ? KEEP : START).events
  const videoKbps = Math.max(MIN_VIDEO_KBPS, (sum(samples, 'mediaBytes') * 8) / WINDOW_MS)
  const soundPercent = repeatsSound ? Math.ceil((100 * SOUND_KBPS) / videoKbps) : 0
  return { percent, repeatsSound, share: (percent + soundPercent) / 100, samples, soundLostAtMs }
}

/**
 * Notes a request for lost sound, which the next report judges. Reports cover only video, and a still scene has too few
 * packets to show loss.
 */
export function noteSoundLoss(state: ParityState, atMs: number): ParityState {
  if (atMs - (state.soundLostAtMs.at(-1) ?? -Infinity) < EVENT_GAP_MS) return state
  return { ...state, soundLostAtMs: [...state.soundLostAtMs, atMs].slice(-START.events) }
}

function isBurst({ lostBytes, receivedBytes }: LinkReport): boolean {
  return lostBytes > BURST_BYTES && lostBytes > BURST_SHARE * (lostBytes + receivedBytes)
}

function nextPercent(percent: number, steady: readonly Sample[]): number {
  const needed = percent > 0 ? KEEP : START
  if (countLossEvents(steady) < needed.events) return 0
  // The clean time before the loss began would make it look smaller.
  const lossy = steady.slice(steady.findIndex(({ lostBytes }) => lostBytes > 0))
  const lostBytes = sum(lossy, 'lostBytes')
  const loss = lostBytes / (lostBytes + sum(lossy, 'receivedBytes'))
  if (loss < needed.loss) return 0
  const wanted = Math.min(MAX_PERCENT, PERCENT_PER_ROOT_LOSS * Math.sqrt(loss))
  return Math.abs(wanted - percent) < STEP_PERCENT ? percent : Math.round(wanted / STEP_PERCENT) * STEP_PERCENT
}

function countLossEvents(samples: readonly Sample[]): number {
  let count = 0
  let lastMs = -Infinity
  for (const { lostBytes, atMs } of samples) {
    if (lostBytes === 0 || atMs - lastMs < EVENT_GAP_MS) continue
    count++
    lastMs = atMs
  }
  return count
}

function sum(samples: readonly Sample[], key: 'receivedBytes' | 'lostBytes' | 'mediaBytes'): number {
  return samples.reduce((total, sample) => total + sample[key], 0)
}
