// SPDX-License-Identifier: Apache-2.0
// Decides whether a game passes `nestri check`, from the changes of its step and a look at its video. Pure.

import type { StepChange } from '../steps/step-change.ts'

/** What the command reads in the runner's log; see cli/src/cluster/check/runner-log.ts. */
export type CheckReport =
  | { state: 'waiting' | 'picture' | 'passed' }
  | { state: 'failed'; problem: string; output?: readonly string[] | undefined }

/** What the video has shown since the last look. `nothing` = no frame has come. */
export type Sight = 'picture' | 'black' | 'no-window' | 'nothing'

export interface CheckTimes {
  /** From the first picture to the one with which the game passes. */
  playSeconds: number
  /** The longest time without a picture, at the start or later. */
  darkSeconds: number
}

const WITHOUT_PICTURE: Record<Exclude<Sight, 'picture'>, string> = {
  black: 'its window is black',
  'no-window': 'it runs, but has no window',
  nothing: 'the encoder has delivered no video',
}

/** Times are monotonic. After `passed` or `failed`, the caller stops asking. */
export class CheckJudge {
  readonly #times: CheckTimes
  /** When the game became ready, or last showed a picture. */
  #darkSinceMs: number | undefined
  #firstPictureMs: number | undefined
  #lack: keyof typeof WITHOUT_PICTURE = 'nothing'

  constructor(times: CheckTimes) {
    this.#times = times
  }

  /** A room would try a game again that fails to start. One failure is enough here. */
  onChange({ step, state, reason, output, endsRoom }: StepChange, nowMs: number): CheckReport | undefined {
    if (step !== 'game') return undefined
    if (state === 'ready') this.#darkSinceMs ??= nowMs
    const when =
      this.#firstPictureMs === undefined
        ? 'before it showed a picture'
        : `${Math.round((nowMs - this.#firstPictureMs) / 1_000)} s after its first picture`
    if (state === 'starting' && this.#darkSinceMs !== undefined)
      return { state: 'failed', problem: `it was restarted ${when}, because its desktop or sound server had failed` }
    if (state === 'failed') return { state: 'failed', problem: `it stopped ${when}: ${reason}`, output }
    if (state !== 'ended') return undefined
    return { state: 'failed', problem: `it quit ${when}${endsRoom ? '' : `: ${reason}`}`, output }
  }

  onSight(sight: Sight, nowMs: number): CheckReport | undefined {
    if (this.#darkSinceMs === undefined) return undefined
    const { playSeconds, darkSeconds } = this.#times
    if (sight === 'picture') {
      this.#darkSinceMs = nowMs
      this.#lack = 'nothing'
      if (this.#firstPictureMs !== undefined)
        return nowMs - this.#firstPictureMs >= playSeconds * 1_000 ? { state: 'passed' } : undefined
      this.#firstPictureMs = nowMs
      return { state: 'picture' }
    }
    // A still screen does not give a frame for each look.
    if (sight !== 'nothing') this.#lack = sight
    if (nowMs - this.#darkSinceMs < darkSeconds * 1_000) return undefined
    const what = this.#firstPictureMs === undefined ? 'no picture' : 'a picture at first, but then none'
    return { state: 'failed', problem: `it showed ${what} for ${darkSeconds} s: ${WITHOUT_PICTURE[this.#lack]}` }
  }
}
