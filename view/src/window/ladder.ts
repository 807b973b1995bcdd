// SPDX-License-Identifier: Apache-2.0
// What the window does when no picture comes: ever stronger cures, for the first stage in which pictures stop. An error
// on GStreamer's bus takes the next rung at once. Time is a parameter.

import { climb, lastFrameMs, type Stalls } from '@nestri/native'

/** No packets come; they make no whole frames; these are not decoded; pictures are not drawn. */
export const STAGES = ['network', 'frames', 'decoder', 'window'] as const
export type Stage = (typeof STAGES)[number]

export const CURES = ['key-frame', 'latency', 'flush', 'decoder', 'connection', 'give-up'] as const
export type Cure = (typeof CURES)[number]

/** One for each of STALL_RUNGS_MS. No decoder brings back packets. */
const RUNGS: Readonly<Record<Stage, readonly Cure[]>> = {
  network: ['key-frame', 'connection', 'latency', 'connection', 'key-frame', 'give-up'],
  frames: ['key-frame', 'latency', 'latency', 'connection', 'key-frame', 'give-up'],
  decoder: CURES,
  window: CURES,
}

/** A pipeline that has failed stands still, whatever it is given. */
const AFTER_ERRORS: readonly Cure[] = ['flush', 'decoder', 'connection', 'give-up']
const ERRORS_WITHIN_MS = 30_000

export class Ladder {
  #stalls: Stalls<Stage> | undefined
  #errors: { stage: Stage; atMs: number }[] = []

  /** No picture is expected: the time counts anew from the next look. */
  rest(): void {
    this.#stalls = undefined
  }

  /** What is due now. Called a few times a second. */
  look(ages: Readonly<Record<Stage, number>>, nowMs: number): { stage: Stage; cure: Cure } | 'recovered' | undefined {
    const last = (stage: Stage): number => lastFrameMs(ages[stage], this.#stalls?.lastMs[stage] ?? nowMs, nowMs)
    const lastMs = {
      network: last('network'),
      frames: last('frames'),
      decoder: last('decoder'),
      window: last('window'),
    }
    const { state, news } = climb({ lastMs, rung: this.#stalls?.rung ?? 0 }, nowMs)
    this.#stalls = state
    if (typeof news !== 'object') return news
    return { stage: news.stage, cure: RUNGS[news.stage][news.attempt - 1] ?? 'give-up' }
  }

  onError(stage: 'network' | 'decoder', nowMs: number): Cure {
    this.#errors = this.#errors.filter(({ atMs }) => nowMs - atMs < ERRORS_WITHIN_MS)
    const earlier = this.#errors.filter((error) => error.stage === stage).length
    this.#errors.push({ stage, atMs: nowMs })
    return RUNGS[stage].filter((cure) => AFTER_ERRORS.includes(cure))[earlier] ?? 'give-up'
  }
}
