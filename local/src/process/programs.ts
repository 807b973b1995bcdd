// SPDX-License-Identifier: Apache-2.0
// How the launcher starts relay, runner and gateway, shows their output, and limits the time that they take to start.

import { NestriError } from '@nestri/protocol'
import { DeadlineError, isInDist, ownProgram, printable, RUNNER_V8_FLAGS, withDeadline } from '@nestri/runtime'
import type { ChildOptions } from '@nestri/runtime'
import { isWorthShowing, parseLogLine } from '../terminal/child-output.ts'
import type { Screen } from '../terminal/screen.ts'

const ENTRY_POINTS = isInDist(import.meta.url)
  ? {
      relay: '../../../../relay/dist/src/main',
      runner: '../../../../streamer/dist/src/runner/main',
      gateway: '../../../../gateway/dist/src/main',
    }
  : {
      relay: '../../../relay/src/main',
      runner: '../../../streamer/src/runner/main',
      gateway: '../../../gateway/src/main',
    }
/** Node with what it needs to find our libraries. Images have them compiled. */
export const NODE: readonly string[] = [process.execPath, ...(isInDist(import.meta.url) ? [] : ['--conditions=source'])]
/** V8 sizes its heap by the machine's memory, and a flood of connections would fill all of it with garbage. */
const SERVER_V8_FLAGS = ['--max-semi-space-size=2', '--heap-growing-percent=30']
const V8_FLAGS = { relay: SERVER_V8_FLAGS, gateway: SERVER_V8_FLAGS, runner: RUNNER_V8_FLAGS }
/** A start that takes longer hangs in a way that nothing else reports. */
const START_MS = 90_000

export interface ProgramOptions {
  env: Record<string, string>
  screen: Screen
  /** Show every line of the program's output, not only its problems. */
  verbose: boolean
  onStdout?: (line: string) => void
}

/** The command for one of our programs. It notices when the launcher dies, and then shuts down by itself. */
export function programCommand(
  name: 'relay' | 'runner' | 'gateway',
  { env, screen, verbose, onStdout }: ProgramOptions,
): ChildOptions {
  const echo = (line: string): void => {
    if (verbose) screen.line(`${name}: ${printable(line)}`)
  }
  const [command, ...args] = [...NODE, ...V8_FLAGS[name], ownProgram(ENTRY_POINTS[name], import.meta.url)]
  return {
    name,
    command,
    args,
    env,
    dieWithParent: false,
    onStdout: (line) => {
      echo(line)
      onStdout?.(line)
    },
    onStderr: (line) => {
      echo(line)
      const entry = parseLogLine(line)
      if (entry !== undefined && isWorthShowing(entry)) screen.status(`${entry.name}: ${entry.text}`)
    },
  }
}

/**
 * Waits for a step of the start.
 * @param what the state that the error reports, e.g. `the relay is not ready`
 * @param extraMs asked when the usual time is over: how much longer this step may take
 * @throws {NestriError} ERR_START_TIMEOUT
 */
export async function withStartTimeout<T>(work: Promise<T>, what: string, extraMs = (): number => 0): Promise<T> {
  try {
    return await withDeadline(work, START_MS, what).catch(async () => await withDeadline(work, extraMs(), what))
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error
    throw new NestriError('ERR_START_TIMEOUT', { what, seconds: (START_MS + extraMs()) / 1000 }, { cause: error })
  }
}
