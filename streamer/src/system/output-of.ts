// SPDX-License-Identifier: Apache-2.0
// Runs a short-lived system tool for its output.

import { execFile } from 'node:child_process'
import { confined } from './confined.ts'

/**
 * Standard output of a program that ends by itself within `timeoutMs`, or undefined where it fails.
 * It is killed at the deadline.
 */
export async function outputOf(
  command: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  timeoutMs = 2_000,
): Promise<string | undefined> {
  const program = confined({ name: command, command, args, env })
  return await new Promise((resolve) => {
    execFile(
      program.command,
      program.args,
      { env: program.env, timeout: timeoutMs, killSignal: 'SIGKILL' },
      (error, stdout) => {
        resolve(error === null ? stdout : undefined)
      },
    )
  })
}
