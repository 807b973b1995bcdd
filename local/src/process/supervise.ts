// SPDX-License-Identifier: Apache-2.0
// Keeps a program of the launcher running, and decides when to stop restarting it.

import { ERRORS, NestriError } from '@nestri/protocol'
import {
  describeExit,
  EXIT_CONFIG,
  ExitError,
  ExpectedError,
  findExitMessage,
  SupervisedProcess,
} from '@nestri/runtime'
import type { SupervisedProcessOptions, ExitMessage } from '@nestri/runtime'
import { relevantLines } from '../terminal/child-output.ts'

export interface SupervisedProgramOptions extends Omit<SupervisedProcessOptions, 'onEnd'> {
  /** What it is called in sentences, e.g. `the relay`. */
  name: string
  /** Whether it ever did what it is for. */
  everWorked: () => boolean
  /** Whether it repeats by itself what is worth repeating, so that an explained end means that it gave up. */
  retriesItself: boolean
  /** Its first start must succeed. After that it is restarted for ever, because giving up would end games that do not need it. */
  isPersistent?: boolean
  /** Tells the user something. */
  onStatus: (line: string) => void
}

/** Early ends in a row after which nothing but the same is to be expected. */
export const MAX_EARLY_ENDS = 5
/** Lines of standard error that are kept; a stack trace must not push out the line before it. */
const MAX_STDERR_LINES = 60

/** A run that ended without being asked to. */
export interface EndedRun {
  /** Exit status; null = a signal. */
  code: number | null
  /** Ends in a row that came early, this one included. */
  earlyEnds: number
  everWorked: boolean
  retriesItself: boolean
  /** How it explained its end. */
  exitMessage: ExitMessage | undefined
}

/** Whether another attempt is of no use: it gave up, never worked and says why, or only ever crashes. Pure. */
export function isFinal({ code, earlyEnds, everWorked, retriesItself, exitMessage }: EndedRun): boolean {
  if (code === EXIT_CONFIG || earlyEnds >= MAX_EARLY_ENDS) return true
  return exitMessage !== undefined && (retriesItself || !everWorked)
}

/** Keeps a program running. It is given up by its own explanation, where it has one. */
export function superviseProgram(options: SupervisedProgramOptions): SupervisedProcess {
  const { name, start, everWorked, retriesItself, isPersistent = false, onStatus } = options
  let stderr: string[] = []
  return new SupervisedProcess({
    ...options,
    start: async (attempt) => {
      const child = await start(attempt)
      stderr = []
      const onStderr = (line: string): void => {
        stderr = [...stderr, line].slice(-MAX_STDERR_LINES)
        child.onStderr?.(line)
      }
      return { ...child, onStderr }
    },
    onEnd: (status, { earlyEnds, waitMs }) => {
      const exitMessage = findExitMessage(stderr, ERRORS)
      if (isPersistent && !everWorked())
        throw new ExitError(1, `${name} cannot start: ${relevantLines(stderr).join('\n') || describeExit(status)}`)
      if (
        !isPersistent &&
        isFinal({ code: status.code, earlyEnds, everWorked: everWorked(), retriesItself, exitMessage })
      ) {
        if (exitMessage !== undefined) throw new ExpectedError(exitMessage)
        for (const line of relevantLines(stderr)) onStatus(`${name}: ${line}`)
        throw new NestriError('ERR_PROGRAM_EXIT', { program: name, status: describeExit(status) })
      }
      // A persistent program never reaches the report above, which shows its last lines.
      const lastLine = isPersistent && status.code !== null ? relevantLines(stderr).at(-1) : undefined
      const why = exitMessage?.message ?? lastLine ?? describeExit(status)
      onStatus(`${name} ended (${why}); starting it again in ${(waitMs / 1000).toFixed(1)} s`)
    },
  })
}
