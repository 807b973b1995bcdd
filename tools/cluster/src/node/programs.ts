// SPDX-License-Identifier: Apache-2.0
// Runs the small programs that a cluster is set up with: ip, mount, sysctl, ctr.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

const execute = promisify(execFile)

export interface RunOptions {
  /** In ms (default 30 000). */
  timeoutMs?: number
  signal?: AbortSignal
}

/**
 * Runs a program and returns its standard output.
 * @throws {Error} whose message is the program's last words
 */
export async function runProgram(command: string, args: readonly string[], options: RunOptions = {}): Promise<string> {
  const { timeoutMs = 30_000, signal } = options
  try {
    const { stdout } = await execute(command, args, {
      timeout: timeoutMs,
      maxBuffer: 64 * 1024 * 1024,
      ...(signal !== undefined && { signal }),
    })
    return stdout
  } catch (error) {
    signal?.throwIfAborted()
    throw new Error(`${command} ${args.slice(0, 4).join(' ')} failed: ${errorOutput(error)}`, { cause: error })
  }
}

function errorOutput(error: unknown): string {
  if (error instanceof Error && 'stderr' in error && typeof error.stderr === 'string' && error.stderr.trim() !== '')
    return error.stderr.trim().split('\n').slice(-3).join(' ')
  return error instanceof Error ? error.message : String(error)
}
