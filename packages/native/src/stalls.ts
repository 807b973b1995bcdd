// SPDX-License-Identifier: Apache-2.0
// Detects in which stage frames have stalled, and when the next recovery step is due. The encoder and the window define
// their own recovery actions. Pure.

/** Age of the stalled stage at which each recovery step is due, in ms. */
export const STALL_STEPS_MS: readonly number[] = [2_500, 5_000, 8_000, 12_000, 16_000, 20_000]

/** A stage whose newest frame is younger than this flows. */
const FLOWS_BELOW_MS = 1_000

export interface Stalls<Stage extends string> {
  /** When each stage last had a new frame, or when it could first have had one; in the order in which frames pass them. */
  lastMs: Readonly<Record<Stage, number>>
  /** Recovery steps that have been taken; 0 = all stages flow. */
  step: number
}

/** `attempt` counts the steps from 1. */
export interface Stalled<Stage> {
  stage: Stage
  stalledMs: number
  attempt: number
}

/** When a stage last had a frame, by the age of its newest one; -1 = none yet. */
export function lastFrameMs(ageMs: number, beforeMs: number, nowMs: number): number {
  return ageMs < 0 ? beforeMs : Math.max(beforeMs, nowMs - ageMs)
}

/** The next state, and the change if there is one. The stage that is named is the first one in which frames stop. */
export function checkStalls<Stage extends string>(
  { lastMs, step }: Stalls<Stage>,
  nowMs: number,
): { state: Stalls<Stage>; change?: Stalled<Stage> | 'recovered' } {
  const stages = (Object.keys(lastMs) as Stage[]).map((stage) => {
    const stalledMs = Math.round(nowMs - lastMs[stage])
    return { stage, stalledMs, attempt: STALL_STEPS_MS.filter((limit) => stalledMs >= limit).length }
  })
  const stalled = stages.find(({ attempt }) => attempt > 0)
  if (stalled !== undefined && stalled.attempt > step)
    return { state: { lastMs, step: stalled.attempt }, change: stalled }
  const flows = stages.every(({ stalledMs }) => stalledMs < FLOWS_BELOW_MS)
  return step > 0 && flows ? { state: { lastMs, step: 0 }, change: 'recovered' } : { state: { lastMs, step } }
}
