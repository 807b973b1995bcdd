// SPDX-License-Identifier: Apache-2.0
// The supervisor's interface to a step, before and after it is started.

import { missingPrograms, NOT_INSTALLED } from '@nestri/protocol'
import type { RoomPart } from '@nestri/protocol'
import { printable, programProblem } from '@nestri/runtime'
import type { ExitStatus } from '@nestri/runtime'
import type { StepId } from './plan.ts'

/** Variables that a ready step gives to the steps after it, e.g. DISPLAY. */
export type Offers = Readonly<Record<string, string>>

export interface RunningStep {
  /** Resolves when the step does what it is for. Rejects when it did not come to that; it is stopped then. */
  ready: Promise<Offers>
  /** Resolves when its processes are gone and what they left has been removed. */
  ended: Promise<StepEnd>
  /** Asks it to end, and kills it after `graceMs`. */
  stop: (graceMs: number) => Promise<void>
}

export interface StepEnd {
  /** Why it ended, in words. */
  reason: string
  /** Whether it ended by itself with status 0. */
  inOrder: boolean
  /** As in `EndInfo`. */
  isDone?: boolean
  /** The last lines that it printed, on either output. */
  output?: readonly string[]
  /** What is thrown if it is given up, where its output has named the cause. */
  cause?: Error
  /** What is thrown where starting it again is of no use. */
  fatal?: Error
  /** A step that it found gone, although that one's processes live. */
  lacks?: StepId
}

export interface Step {
  id: StepId
  /** Time that it has to end before it is killed, in ms. */
  graceMs: number
  /** Programs that must be installed, and where they are looked for. */
  programs: readonly string[]
  path: string
  /** Starts it with what earlier steps offer. */
  start: (offers: Offers) => RunningStep
}

/** How a step's exit is told: its status and its last words. */
export function reasonOf(status: ExitStatus, lastLines: readonly string[]): string {
  const how = status.signal === null ? `ended with exit code ${status.code ?? 'unknown'}` : `ended by ${status.signal}`
  // After status 0 the last line could be anything; StepEnd.output has it for games.
  const last = status.code === 0 ? undefined : lastLines.findLast((line) => line.trim() !== '')
  return last === undefined ? how : `${how}: ${printable(last)}`
}

/** @throws {NestriError} ERR_PROGRAM_MISSING with all programs that cannot be run */
export function requirePrograms(steps: readonly Step[]): void {
  const problems = steps.flatMap(({ id, programs, path }) =>
    programs.flatMap((program) => {
      const problem = programProblem(program, path, NOT_INSTALLED)
      return problem === undefined ? [] : [{ program, part: PARTS[id], problem }]
    }),
  )
  if (problems.length > 0) throw missingPrograms(problems)
}

const PARTS: Readonly<Record<StepId, RoomPart>> = {
  desktop: 'desktop',
  audio: 'sound',
  streamer: 'streamer',
  game: 'game',
}
