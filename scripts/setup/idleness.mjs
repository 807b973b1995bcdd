// SPDX-License-Identifier: Apache-2.0
// How builds give way to other programs. Where the kernel groups programs by session (sched(7), autogroup), as Debian's does,
// `nice` and `chrt --idle` hold within one session alone, and the programs that we start have their own.

import { readFileSync, writeFileSync } from 'node:fs'

const GROUP = '/proc/self/autogroup'

/**
 * Put before a command, it has that give way to the programs of all sessions.
 * @param {number} niceness
 */
export function givingWay(niceness) {
  // Without root, the whole machine may write that file only once in 100 ms.
  const write = `for try in 1 2 3 4 5; do test -w ${GROUP} || break; echo ${niceness} >${GROUP} && break; sleep 0.11; done`
  return ['sh', '-c', `{ ${write}; } 2>/dev/null; exec nice -n ${niceness} "$@"`, 'sh']
}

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
