// SPDX-License-Identifier: Apache-2.0
// How a script that has prepared the machine turns into the program that it prepared it for.

import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { node24, ownProgram } from './paths.mjs'

const SETUP_VARIABLES = ['NESTRI_CACHE', 'NESTRI_SKIP_PACKAGES', 'NESTRI_SKIP_SETUP']

/** Takes away the variables that were for the set-up: a program takes names that it does not know for slips. */
export function forgetSetupVariables() {
  for (const name of SETUP_VARIABLES) delete process.env[name]
}

/** Ends with a sentence where the set-up was skipped before it ever ran: an `execve` that fails aborts the process. */
export function requireNode24() {
  if (existsSync(node24)) return
  process.stderr.write(`${node24} is missing: run this once without NESTRI_SKIP_SETUP\n`)
  process.exit(1)
}

/**
 * Runs one of the project's programs on Node 24 in place of this process. On a Node that cannot replace itself the
 * program runs as a child, and signals and the exit status pass through.
 * @param {string} program its path without an ending, such as `tools/cluster/src/main`
 * @param {string[]} args
 * @param {string[]} [nodeArgs] what Node itself is told
 */
export function becomeProgram(program, args, nodeArgs = []) {
  requireNode24()
  const line = [node24, ...nodeArgs, ...ownProgram(program), ...args]
  // Does not return.
  if (process.execve) process.execve(line[0], line, process.env)
  const child = spawn(line[0], line.slice(1), { stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal))
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]))
}
