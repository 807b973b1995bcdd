// SPDX-License-Identifier: Apache-2.0
// Congestion control for one leg of the video: relay to viewer, or runner to relay. Each report of transport-wide feedback
// yields a target bitrate, and a pause while a queue drains. Pure. docs/adr/0019-congestion-control.md explains the design.

import * as v from 'valibot'

const time = v.pipe(v.number(), v.finite())
const amount = v.pipe(time, v.minValue(0))

/** A summary of the feedback since the previous report. */
export const linkReport = v.object({
  /** The smallest one-way delay of its packets, plus the unknown offset between the two clocks. */
  delayMs: time,
  /** When its newest packet arrived, on the receiver's clock. */
  arrivedMs: time,
  /** How long ago that packet was sent. */
  ageMs: amount,
  receivedBytes: amount,
  lostBytes: amount,
  /** Sent after the newest packet. */
  inFlightBytes: amount,
  /** Video that was sent since the previous report, without retransmissions and padding. */
  mediaBytes: amount,
})
export type LinkReport = v.InferOutput<typeof linkReport>

export interface LinkInput {
  report: LinkReport
  /** Monotonic. */
  atMs: number
  range: { minKbps: number; maxKbps: number }
  /** The encoder's bitrate, where something else may hold it below the target. */
  encoderKbps?: number
}

export interface LinkDecision {
  targetKbps: number
  reason: 'delay' | 'loss' | 'climb'
  /** Frames are to be skipped for so long from now on. */
  pauseMs: number
  /** So much was lost that a key frame is cheaper than retransmitting it. */
  wantsKeyFrame: boolean
}

interface Sample extends LinkReport {
  /** When its newest packet was sent. */
  sentMs: number
  queueMs: number
}

/** The time from a cut until feedback tells of packets that were sent after it. */
interface Episode {
  /** The bitrate at which the packets before the cut were encoded. */
  readonly fromKbps: number
  readonly endsAtMs: number
  readonly lostBytes: number
  readonly isHealed: boolean
}

export interface LinkState {
  readonly targetKbps: number
  /** The target at which the line was last full. */
  readonly fullAtKbps: number
  readonly atMs: number | undefined
  /** The smallest delay of this window and of the previous one: the line without a queue. */
  readonly base: { readonly sinceMs: number; readonly currentMs: number; readonly previousMs: number }
  /** How much the delay falls between reports, on average. A queue only grows, so this is jitter. */
  readonly noiseMs: number
  /** Of the last second, and not from before the end of an episode. */
  readonly samples: readonly Sample[]
  /** What the target allowed and what was sent, in about the last second. */
  readonly allowedBits: number
  readonly sentBits: number
  readonly pausedUntilMs: number
  readonly episode: Episode | undefined
  /** Loss at the last cut for loss. If the same share is lost afterwards, it is random. */
  readonly cutLoss: number
}

type Step = { state: LinkState; decision: LinkDecision | undefined }

const BASE_WINDOW_MS = 15_000
const HISTORY_MS = 1_000
/** A queue of this length, plus some of the jitter, in two reports in a row means a full line. */
const QUEUE_MS = 25
const MAX_QUEUE_MS = 100
const JITTER_MARGIN = 4
/** Jitter is averaged over about so many reports. */
const JITTER_REPORTS = 20
/** The capacity is measured over at least this time, and over at most so many reports. */
const MEASURE_MS = 40
const MEASURE_REPORTS = 6
/** A cut leaves this share of what filled the line, so that the queue stays empty for a few seconds. */
const CUT_SHARE = 0.85
/** If less of the send rate gets through, the line is surely busy all the time, and its capacity bounds the target. */
const SATURATED_BELOW_SHARE = 0.9
/** The target as a multiple of the capacity: x264 spends three quarters of it, and no encoder over twice as much. */
const MAX_TARGET_PER_CAPACITY = 1.4
const MIN_TARGET_PER_CAPACITY = 0.5
/** The capacity is an estimate, and a queue that is left over would count as the line's own delay. */
const DRAIN_MARGIN = 1.1
/** From a decision until the encoder follows it. */
const REACTION_MS = 30
/** Bytes in flight include those that a full queue has dropped. So a pause is short, and each report renews it. */
const MAX_PAUSE_MS = 200
const HEAL_ABOVE_MS = 250
/** Loss without a queue: a policer or a tiny buffer. Up to the second share, it may turn out to be random. */
const FULL_LOSS = 0.1
const MAX_RANDOM_LOSS = 0.25
const MIN_LOSS_BYTES = 40_000
/** Growth per second: slow up to where the line was full, then faster the further that is exceeded. */
const SLOW_GROWTH = 0.06
const FAST_GROWTH = 0.7
/** Reaches the fast growth 30 % beyond where the line was full. */
const GROWTH_PER_EXCESS = 2.5
/** A longer time without reports proves nothing. */
const MAX_CLIMB_STEP_MS = 250
/** A target of which less is sent says nothing about the line. */
const USED_SHARE = 0.4

export function startLink(targetKbps: number): LinkState {
  return {
    targetKbps,
    fullAtKbps: targetKbps,
    atMs: undefined,
    base: { sinceMs: -Infinity, currentMs: Infinity, previousMs: Infinity },
    noiseMs: 0,
    samples: [],
    allowedBits: 0,
    sentBits: 0,
    pausedUntilMs: -Infinity,
    episode: undefined,
    cutLoss: 0,
  }
}

/**
 * The state for a sender that has not followed the decisions so far, and sends at `targetKbps`. No pause has drained the
 * queue, so the delay keeps its baseline and a full line goes on yielding cuts.
 */
export function overrideLink(state: LinkState, targetKbps: number): LinkState {
  return { ...state, targetKbps, fullAtKbps: targetKbps, pausedUntilMs: -Infinity, episode: undefined }
}

/** The next state, and what to tell the encoder if anything changes. */
export function controlLink(before: LinkState, input: LinkInput): Step {
  const state = observe(before, input)
  const limitMs = Math.min(MAX_QUEUE_MS, QUEUE_MS + JITTER_MARGIN * state.noiseMs)
  const queued = state.samples.slice(state.samples.findLastIndex(({ queueMs }) => queueMs <= limitMs) + 1)
  if (queued.length > 0) return onQueue(state, queued.slice(-MEASURE_REPORTS), input)
  if (state.episode !== undefined) return { state, decision: undefined }
  const loss = steadyLoss(state.samples)
  if (loss === undefined) return state.cutLoss > 0 ? { state, decision: undefined } : climb(state, before, input)
  if (loss > Math.min(MAX_RANDOM_LOSS, FULL_LOSS + state.cutLoss)) return onLoss(state, loss, input)
  return climb({ ...state, cutLoss: loss < state.cutLoss / 3 ? 0 : state.cutLoss }, before, input)
}

function observe(state: LinkState, { report, atMs }: LinkInput): LinkState {
  const last = state.samples.at(-1)
  const lastAtMs = state.atMs ?? atMs
  const kept = Math.exp((lastAtMs - atMs) / HISTORY_MS)
  const hasEnded = state.episode !== undefined && last !== undefined && last.sentMs >= state.episode.endsAtMs
  const isFirstAfter = state.episode !== undefined && atMs - report.ageMs >= state.episode.endsAtMs
  // The pause has emptied our part of the queue. What remains is a longer route, or the queue of somebody else.
  const base = hasEnded
    ? { sinceMs: atMs, currentMs: Math.min(report.delayMs, last.delayMs), previousMs: Infinity }
    : nextBase(state.base, report.delayMs, atMs)
  const queueMs = report.delayMs - Math.min(base.currentMs, base.previousMs)
  const sample = { ...report, sentMs: atMs - report.ageMs, queueMs }
  const history = isFirstAfter ? [] : state.samples.filter(({ sentMs }) => sentMs > sample.sentMs - HISTORY_MS)
  const fallMs = state.episode === undefined && last !== undefined ? last.delayMs - report.delayMs : 0
  const { episode } = state
  return {
    ...state,
    atMs,
    base,
    noiseMs: state.noiseMs + (Math.min(QUEUE_MS, Math.max(0, fallMs)) - state.noiseMs) / JITTER_REPORTS,
    samples: [...history, sample],
    allowedBits:
      state.allowedBits * kept + state.targetKbps * Math.max(0, atMs - Math.max(lastAtMs, state.pausedUntilMs)),
    sentBits: state.atMs === undefined ? 0 : state.sentBits * kept + report.mediaBytes * 8,
    episode:
      episode === undefined || hasEnded ? undefined : { ...episode, lostBytes: episode.lostBytes + report.lostBytes },
  }
}

function nextBase(base: LinkState['base'], delayMs: number, atMs: number): LinkState['base'] {
  if (atMs - base.sinceMs < BASE_WINDOW_MS) return { ...base, currentMs: Math.min(base.currentMs, delayMs) }
  return { sinceMs: atMs, currentMs: delayMs, previousMs: base.currentMs }
}

/** While a queue stands, the line is busy all the time. So what arrives is its capacity. */
function onQueue(state: LinkState, [first, ...later]: readonly Sample[], input: LinkInput): Step {
  const last = later.at(-1)
  if (first === undefined || last === undefined || last.arrivedMs - first.arrivedMs < MEASURE_MS) {
    return { state, decision: undefined }
  }
  const arrivalMs = last.arrivedMs - first.arrivedMs
  const receivedBytes = Math.max(1, sum(later, 'receivedBytes'))
  const capacityKbps = (receivedBytes * 8) / arrivalMs
  // The share of the send rate that gets through. Above 1, the line is catching up after a stall.
  const passing =
    ((last.sentMs - first.sentMs) / arrivalMs) * (receivedBytes / (receivedBytes + sum(later, 'lostBytes')))
  const fromKbps = state.episode?.fromKbps ?? Math.min(state.targetKbps, input.encoderKbps ?? Infinity)
  // Encoders spend more or less than their target, so the share says best which target fits. But a single large frame
  // makes it too small, and a light scene too large for the next one.
  const leastKbps =
    capacityKbps * Math.min(1, Math.max(MIN_TARGET_PER_CAPACITY, state.allowedBits / (state.sentBits || 1)))
  const mostKbps = passing < SATURATED_BELOW_SHARE ? capacityKbps * MAX_TARGET_PER_CAPACITY : Infinity
  const fullAtKbps = Math.max(leastKbps, Math.min(mostKbps, fromKbps * passing))
  const newestQueueMs = last.queueMs + (Math.max(0, 1 - passing) * arrivalMs) / later.length
  const drainMs = (last.inFlightBytes * 8) / capacityKbps - Math.max(0, last.ageMs - newestQueueMs)
  const pauseMs = Math.round(Math.min(MAX_PAUSE_MS, Math.max(0, drainMs * DRAIN_MARGIN)))
  const cause = { reason: 'delay', fromKbps, fullAtKbps, capacityKbps, pauseMs } as const
  return cut(state, { ...cause, lostBytes: sum(later, 'lostBytes') }, input)
}

/** The share that is lost all the time, or undefined if too little is known. An outage shows in one or two reports. */
function steadyLoss(samples: readonly Sample[]): number | undefined {
  const steady = samples.toSorted((a, b) => b.lostBytes - a.lostBytes).slice(2)
  const lostBytes = sum(steady, 'lostBytes')
  const bytes = lostBytes + sum(steady, 'receivedBytes')
  const spanMs = (samples.at(-1)?.sentMs ?? 0) - (samples[0]?.sentMs ?? 0)
  return steady.length < 4 || (bytes < MIN_LOSS_BYTES && spanMs < HISTORY_MS * 0.8) ? undefined : lostBytes / bytes || 0
}

function onLoss(state: LinkState, loss: number, input: LinkInput): Step {
  const fromKbps = Math.min(state.targetKbps, input.encoderKbps ?? Infinity)
  const fullAtKbps = fromKbps * (1 - loss)
  const lostBytes = loss > MAX_RANDOM_LOSS ? sum(state.samples, 'lostBytes') : 0
  const cause = { reason: 'loss', fromKbps, fullAtKbps, capacityKbps: fullAtKbps, pauseMs: 0, lostBytes } as const
  return cut({ ...state, cutLoss: loss }, cause, input)
}

interface Congestion extends Pick<LinkDecision, 'reason' | 'pauseMs'> {
  fromKbps: number
  fullAtKbps: number
  capacityKbps: number
  /** Before the episode. */
  lostBytes: number
}

function cut(state: LinkState, congestion: Congestion, { atMs, range }: LinkInput): Step {
  const { reason, pauseMs, fromKbps, fullAtKbps, capacityKbps } = congestion
  const fits = fullAtKbps * CUT_SHARE >= Math.min(fromKbps, state.targetKbps)
  if (fits && pauseMs === 0) return { state, decision: undefined }
  const targetKbps = fits ? state.targetKbps : Math.max(range.minKbps, fullAtKbps * CUT_SHARE)
  const { lostBytes, isHealed, endsAtMs } = state.episode ?? { ...congestion, isHealed: false, endsAtMs: 0 }
  const wantsKeyFrame = !isHealed && (lostBytes * 8) / capacityKbps > HEAL_ABOVE_MS
  const episode = {
    fromKbps,
    lostBytes,
    isHealed: isHealed || wantsKeyFrame,
    endsAtMs: Math.max(endsAtMs, atMs + Math.max(REACTION_MS, pauseMs)),
  }
  return {
    state: {
      ...state,
      targetKbps,
      fullAtKbps: fits ? state.fullAtKbps : Math.max(targetKbps, fullAtKbps),
      pausedUntilMs: Math.max(state.pausedUntilMs, atMs + pauseMs),
      episode,
    },
    decision: { targetKbps: Math.round(targetKbps), reason, pauseMs, wantsKeyFrame },
  }
}

function climb(state: LinkState, before: LinkState, { atMs, range }: LinkInput): Step {
  if (state.targetKbps >= range.maxKbps || state.sentBits < state.allowedBits * USED_SHARE) {
    return { state, decision: undefined }
  }
  const beyond = Math.max(0, Math.log(state.targetKbps / state.fullAtKbps))
  const seconds = Math.min(MAX_CLIMB_STEP_MS, atMs - (before.atMs ?? atMs)) / 1_000
  const growth = Math.min(FAST_GROWTH, SLOW_GROWTH + GROWTH_PER_EXCESS * beyond)
  const targetKbps = Math.min(range.maxKbps, state.targetKbps * Math.exp(growth * seconds))
  return {
    state: { ...state, targetKbps },
    decision: { targetKbps: Math.round(targetKbps), reason: 'climb', pauseMs: 0, wantsKeyFrame: false },
  }
}

function sum(samples: readonly Sample[], key: 'receivedBytes' | 'lostBytes'): number {
  return samples.reduce((total, sample) => total + sample[key], 0)
}
