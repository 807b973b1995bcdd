// SPDX-License-Identifier: Apache-2.0
// How a script that has prepared the machine turns into the program that it prepared it for.

import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { pinnedNode, ownProgram } from './paths.mjs'

const SETPRIV = '/usr/bin/setpriv'
const SETUP_VARIABLES = [
  'NESTRI_CACHE',
  'NESTRI_CONDA_CHANNEL',
  'NESTRI_KUBERNETES',
  'NESTRI_SKIP_PACKAGES',
  'NESTRI_SKIP_SETUP',
]

/** Takes away the variables that were for the set-up: a program takes names that it does not know for slips. */
export function forgetSetupVariables() {
  for (const name of SETUP_VARIABLES) delete process.env[name]
}

/** Ends with a sentence where the set-up was skipped before it ever ran: an `execve` that fails aborts the process. */
export function requirePinnedNode() {
  if (existsSync(pinnedNode)) return
  process.stderr.write(`${pinnedNode} is missing: run this once without NESTRI_SKIP_SETUP\n`)
  process.exit(1)
}

/**
 * Runs a command in place of this process. On a Node that cannot replace itself, the command runs as a child that ends
 * with this process, and signals and the exit status pass through.
 * @param {string[]} command
 * @param {number} [parent] the pid of this process's parent, if the command must end with it
 */
export function become(command, parent) {
  if (process.execve) {
    const line = parent === undefined ? command : tiedTo(parent, command)
    process.execve(line[0], line, process.env)
  }
  const [program, ...rest] = tiedTo(process.pid, command)
  const child = spawn(program, rest, { stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    // On a terminal Ctrl-C reaches the child by itself.
    process.on(signal, () => (signal === 'SIGINT' && process.stdin.isTTY) || child.kill(signal))
  }
  child.on('error', (error) => {
    process.stderr.write(`${program} cannot be started: ${error.message}\n`)
    process.exit(1)
  })
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]))
}

/**
 * A command that the kernel ends when its parent ends. It does not start if the parent has gone already.
 * @param {number} parent
 * @param {string[]} command
 */
function tiedTo(parent, command) {
  // The set-up, which names missing packages, has to run without it too.
  if (!existsSync(SETPRIV)) return command
  const check = 'test "$PPID" -eq "$0" && exec "$@"'
  return [SETPRIV, '--pdeathsig', 'TERM', '/bin/sh', '-c', check, String(parent), ...command]
}

/**
 * Becomes one of the project's programs, on Node 26.
 * @param {string} program its path without an ending, such as `tools/cluster/src/main`
 * @param {string[]} args
 * @param {string[]} [nodeArgs] what Node itself is told
 */
export function becomeProgram(program, args, nodeArgs = []) {
  requirePinnedNode()
  become([pinnedNode, ...nodeArgs, ...ownProgram(program), ...args])
}
