// SPDX-License-Identifier: Apache-2.0
// Processes by the mark in their environment (NESTRI_RUN_ID): a game starts others that leave its process group, and a
// launcher may end before the game that it has started.

import { readdirSync, readFileSync } from 'node:fs'

/** Fields of /proc/PID/stat behind the name: threads, start time, size of the memory, and where the environment begins. */
const THREADS_FIELD = 17
const START_FIELD = 19
const MEMORY_FIELD = 20
const ENVIRONMENT_FIELD = 47

/** What one look at all processes that this user may see finds. */
export interface MarkedProcesses {
  /** Pids of the living ones whose mark begins as asked, this one apart. */
  pids: number[]
  /**
   * Whether some process is about to run another program: until that is read from the disk it has no environment, so that
   * nobody can tell its mark.
   */
  isAnyLoading: () => boolean
}

/** Looks once for the processes whose mark begins with `mark`. */
export function scanMarkedProcesses(mark: string): MarkedProcesses {
  const all = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
  const environments = all.map((pid) => ({ pid: Number(pid), text: readProcess(pid, 'environ') }))
  const isMarked = (text: string): boolean => `\0${text}`.includes(`\0NESTRI_RUN_ID=${mark}`)
  return {
    pids: environments.flatMap(({ pid, text = '' }) => (pid !== process.pid && isMarked(text) ? [pid] : [])),
    isAnyLoading: () => environments.some(({ pid, text }) => text === '' && isLoading(pid)),
  }
}

/** Pids of the living processes that this user may see whose mark begins with `mark`, this one apart. */
export function markedProcesses(mark: string): number[] {
  return scanMarkedProcesses(mark).pids
}

function isLoading(pid: number): boolean {
  const fields = readProcess(pid, 'stat')?.split(') ').at(-1)?.split(' ') ?? []
  // What ends has no memory any more, nor has a thread of the kernel.
  return fields[MEMORY_FIELD] !== '0' && fields[ENVIRONMENT_FIELD] === '0'
}

/** Name of a process's program as the kernel knows it, at most 15 characters; empty where it is gone. */
export function programOf(pid: number): string {
  return readProcess(pid, 'comm')?.trim() ?? ''
}

/** A living process. Pid and start time together name it for good (proc(5)). */
export interface ProcessEntry {
  pid: number
  parent: number
  /** In clock ticks since boot. */
  startTime: string
  /** Name of its program, as `programOf` gives it. */
  program: string
}

/** Undefined where the process has ended, collected or not. */
export function processEntry(pid: number): ProcessEntry | undefined {
  const stat = readProcess(pid, 'stat') ?? ''
  // The name in parentheses may hold spaces and parentheses.
  const end = stat.lastIndexOf(')')
  const fields = stat.slice(end + 2).split(' ')
  // A process whose main thread has exited looks like a zombie, but its other threads still run.
  if (end < 0 || (fields[0] === 'Z' && Number(fields[THREADS_FIELD]) <= 1)) return undefined
  const program = stat.slice(stat.indexOf('(') + 1, end)
  return { pid, parent: Number(fields[1]), startTime: fields[START_FIELD] ?? '', program }
}

/** All living processes that this user may see. */
export function listProcesses(): ProcessEntry[] {
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (processEntry(Number(name)) ?? []) : []))
}

/** The variables that a process was started with; none where it is gone or somebody else's. */
export function environmentOf(pid: number): Record<string, string> {
  const entries = Buffer.from(readProcess(pid, 'environ') ?? '', 'latin1')
    .toString()
    .split('\0')
  return Object.fromEntries(
    entries.flatMap((entry) => {
      const at = entry.indexOf('=')
      return at < 0 ? [] : [[entry.slice(0, at), entry.slice(at + 1)]]
    }),
  )
}

/** Sends a signal to processes that may have ended meanwhile. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal)
    } catch {
      // ESRCH: it ended by itself.
    }
  }
}

/** Undefined where the process is gone or somebody else's. One that ended and was not collected has no environment. */
function readProcess(pid: number | string, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1')
  } catch {
    return undefined
  }
}
