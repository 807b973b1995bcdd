// SPDX-License-Identifier: Apache-2.0
// Chooses escalating recovery actions for the first stage in which frames stop. An error on GStreamer's bus triggers
// the next action at once. The caller supplies the time.

import { checkStalls, lastFrameMs, type Stalls } from '@nestri/native'

/** No packets come; they make no whole frames; these are not decoded; pictures are not drawn. */
export const STAGES = ['network', 'frames', 'decoder', 'window'] as const
export type Stage = (typeof STAGES)[number]

export const RECOVERY_ACTIONS = ['key-frame', 'latency', 'flush', 'decoder', 'connection', 'give-up'] as const
export type RecoveryAction = (typeof RECOVERY_ACTIONS)[number]

/** One for each of STALL_STEPS_MS. No decoder brings back packets. */
const ACTIONS_BY_STAGE: Readonly<Record<Stage, readonly RecoveryAction[]>> = {
  network: ['key-frame', 'connection', 'latency', 'connection', 'key-frame', 'give-up'],
  frames: ['key-frame', 'latency', 'latency', 'connection', 'key-frame', 'give-up'],
  decoder: RECOVERY_ACTIONS,
  window: RECOVERY_ACTIONS,
}

/** A pipeline that has failed stands still, whatever it is given. */
const AFTER_ERRORS: readonly RecoveryAction[] = ['flush', 'decoder', 'connection', 'give-up']
const ERRORS_WITHIN_MS = 30_000

export class Watchdog {
  #stalls: Stalls<Stage> | undefined
  #errors: { stage: Stage; atMs: number }[] = []

  /** No picture is expected: the time counts anew from the next look. */
  rest(): void {
    this.#stalls = undefined
  }

  /** What is due now. Called a few times a second. */
  check(
    ages: Readonly<Record<Stage, number>>,
    nowMs: number,
  ): { stage: Stage; action: RecoveryAction } | 'recovered' | undefined {
    const last = (stage: Stage): number => lastFrameMs(ages[stage], this.#stalls?.lastMs[stage] ?? nowMs, nowMs)
    const lastMs = {
      network: last('network'),
      frames: last('frames'),
      decoder: last('decoder'),
      window: last('window'),
    }
    const { state, change } = checkStalls({ lastMs, step: this.#stalls?.step ?? 0 }, nowMs)
    this.#stalls = state
    if (typeof change !== 'object') return change
    return { stage: change.stage, action: ACTIONS_BY_STAGE[change.stage][change.attempt - 1] ?? 'give-up' }
  }

  onError(stage: 'network' | 'decoder', nowMs: number): RecoveryAction {
    this.#errors = this.#errors.filter(({ atMs }) => nowMs - atMs < ERRORS_WITHIN_MS)
    const earlier = this.#errors.filter((error) => error.stage === stage).length
    this.#errors.push({ stage, atMs: nowMs })
    return ACTIONS_BY_STAGE[stage].filter((action) => AFTER_ERRORS.includes(action))[earlier] ?? 'give-up'
  }
}
