// SPDX-License-Identifier: Apache-2.0
// What `chrt --idle` starts is to get only the processor time that nobody else wants. Where the kernel groups programs by
// session (sched(7), autogroup), that holds within one session alone, and the programs that we start have their own.

import { readFileSync, writeFileSync } from 'node:fs'

const SCHED_IDLE = '5'
const LAST = '19'

/** Field 41 of proc_pid_stat(5); the second one is a name that may have spaces. */
function isIdle() {
  const stat = readFileSync('/proc/self/stat', 'utf8')
  return stat.slice(stat.lastIndexOf(')')).split(' ')[39] === SCHED_IDLE
}

/**
 * Puts the session of a program behind all others, if this program is behind them.
 * @param {import('node:child_process').ChildProcess} child started with `detached`
 */
export function passOnIdleness(child) {
  try {
    if (isIdle()) writeFileSync(`/proc/${child.pid}/autogroup`, LAST)
  } catch {
    // The kernel has no such groups, or the program has ended.
  }
}
