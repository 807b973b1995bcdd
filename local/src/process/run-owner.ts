// SPDX-License-Identifier: Apache-2.0
// Tells whether the launcher of a run folder lives. Its pid means nothing in another PID namespace, so it also holds a lock.

import { spawnSync } from 'node:child_process'
import { closeSync, existsSync, lstatSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { processesOf, startTimeOf } from './marked-processes.ts'

export const OWNER_FILE = 'launcher'
/** A living launcher touches its folder this often. */
export const TOUCH_MS = 3_600_000
const LOCK_FILE = 'lock'
/** Time for a launcher to write its pid into a new folder. */
const NEW_FOLDER_MS = 10_000

/** Marks the folder as in use, until the result is disposed of or this process dies. */
export function lockRun(path: string): Disposable {
  const descriptor = openSync(join(path, LOCK_FILE), 'w')
  // The lock belongs to the open file, so it outlasts the child.
  const { status } = spawnSync('flock', ['3'], { stdio: ['ignore', 'ignore', 'ignore', descriptor] })
  // On a file system without locks, the folder counts as one of an earlier release.
  if (status !== 0) rmSync(join(path, LOCK_FILE))
  return { [Symbol.dispose]: () => closeSync(descriptor) }
}

/** False only if the launcher is known to be dead, or has not touched its folder for hours. */
export function ownerMayLive(path: string, runId: string): boolean {
  const lock = join(path, LOCK_FILE)
  const hasLock = existsSync(lock)
  // Shared, so that two sweeps do not take each other for the launcher.
  if (hasLock && spawnSync('flock', ['--shared', '--nonblock', lock, 'true'], { stdio: 'ignore' }).status !== 0)
    return true
  const [pid = '', startTime] = textOf(join(path, OWNER_FILE)).trim().split(' ')
  if (startTime === undefined) return ageMs(path) < NEW_FOLDER_MS
  if (hasLock) return false
  if (isVisible(pid, startTime)) return true
  // Earlier releases hold no lock. If we see a launcher's children, we would see it too.
  return processesOf(runId).length === 0 && ageMs(join(path, 'keys')) < 2 * TOUCH_MS
}

/** Also finds a process of a PID namespace below ours, by the pid that it has there. */
function isVisible(ownPid: string, startTime: string): boolean {
  const ownPidOf = (pid: string): string => /^NSpid:.*\t(\d+)$/m.exec(textOf(`/proc/${pid}/status`))?.[1] ?? pid
  return readdirSync('/proc').some(
    (pid) => /^\d+$/.test(pid) && startTimeOf(Number(pid)) === startTime && ownPidOf(pid) === ownPid,
  )
}

function ageMs(path: string): number {
  return Date.now() - (lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0)
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
