// SPDX-License-Identifier: Apache-2.0
// Runs one long program to its end: its output in a log file, its last lines in the error, ended when we are.

import { createWriteStream } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { describeExit, pause, spawnChild } from '@nestri/runtime'
import { ToolsError } from './errors.ts'

export interface CommandOptions {
  cwd?: string
  env: Readonly<Record<string, string>>
  /** Gets all of its output, added at the end. */
  logFile: string
  /** Gets each line of standard output and standard error. */
  onLine?: (line: string) => void
  signal?: AbortSignal | undefined
  /** Said when it fails. */
  hint: string
}

const TAIL_LINES = 20
/** As in scripts/setup/command.mjs: `nice` alone counts only among the programs of one session. */
const LOW_PRIORITY = '{ echo 10 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 10 "$@"'
/** Pauses before the second and third attempt of a download. */
const PAUSES_MS = [2_000, 8_000]

/**
 * Runs a program, giving way to others.
 * @returns its standard output
 * @throws {ToolsError} when it fails; the signal's reason when it was called off
 */
export async function runCommand(command: string, args: readonly string[], options: CommandOptions): Promise<string> {
  const { cwd, env, logFile, onLine, signal, hint } = options
  await mkdir(dirname(logFile), { recursive: true })
  signal?.throwIfAborted()
  const log = createWriteStream(logFile, { flags: 'a' })
  log.on('error', () => {
    // A full disk shows in the program's own words.
  })
  log.write(`\n$ ${command} ${args.join(' ')}\n`)
  const tail: string[] = []
  const output: string[] = []
  const take = (line: string): void => {
    log.write(`${line}\n`)
    tail.push(line)
    if (tail.length > TAIL_LINES) tail.shift()
    onLine?.(line)
  }
  const takeOutput = (line: string): void => {
    output.push(line)
    take(line)
  }
  const child = spawnChild({
    name: command,
    command: 'sh',
    args: ['-c', LOW_PRIORITY, 'sh', command, ...args],
    env,
    ...(cwd !== undefined && { cwd }),
    stdin: 'ignore',
    onStdout: takeOutput,
    onStderr: take,
  })
  const callOff = (): void => child.signal('SIGKILL')
  signal?.addEventListener('abort', callOff, { once: true })
  const status = await child.exited
  signal?.removeEventListener('abort', callOff)
  log.end()
  signal?.throwIfAborted()
  if (status.code === 0) return output.join('\n')
  const lastLines = tail.length > 0 ? tail : child.stderrTail()
  throw new ToolsError(
    `${command} ${args[0] ?? ''} ended with ${describeExit(status)}:\n${lastLines.map((line) => `  | ${line}`).join('\n')}`,
    `${hint} All of its output: ${logFile}`,
  )
}

/** Tries three times with growing pauses: downloads fail for reasons that pass. */
export async function withRetries<T>(
  attempt: () => Promise<T>,
  { onFailure, signal }: { onFailure: (error: unknown, pauseMs: number) => void; signal?: AbortSignal | undefined },
  pausesMs: readonly number[] = PAUSES_MS,
): Promise<T> {
  for (const pauseMs of pausesMs) {
    try {
      return await attempt()
    } catch (error) {
      signal?.throwIfAborted()
      onFailure(error, pauseMs)
      await pause(pauseMs, signal)
    }
  }
  return await attempt()
}
