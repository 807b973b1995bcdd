// SPDX-License-Identifier: Apache-2.0
// One program at a time: a lock on a file, for who shares the file, also from containers; and one on a name, for who shares
// the machine, of which nothing is left. Both are the kernel's, and gone the moment that their holder is, however it ends.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, constants, openSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { createServer } from 'node:net'
import { dirname } from 'node:path'
import { pause } from '../base/clock.ts'
import { ExpectedError, messageOf } from '../base/errors.ts'
import { Child, describeExit } from './child-process.ts'

export interface LockOptions {
  /** Called once when somebody else has it. */
  onWait?: () => void
  signal?: AbortSignal | undefined
}

export interface FileLockOptions extends LockOptions {
  env: Readonly<Record<string, string>>
  /** What to do where the file cannot be written. */
  hint: string
}

const BUSY = 75
const RETRY_MS = 200

/**
 * Takes the lock on a file, which is made where it is missing. Disposing of the result frees it.
 * @throws {ExpectedError} when the file cannot be written; the signal's reason when it aborts
 */
export async function lockFile(file: string, options: FileLockOptions): Promise<AsyncDisposable> {
  await mkdir(dirname(file), { recursive: true })
  await using stack = new AsyncDisposableStack()
  const descriptor = stack.adopt(openLockFile(file, options), closeSync)
  if (!(await flock(['--nonblock', '--conflict-exit-code', String(BUSY)], descriptor, file, options))) {
    options.onWait?.()
    await flock([], descriptor, file, options)
  }
  return stack.move()
}

function openLockFile(file: string, { hint }: FileLockOptions): number {
  let failure: unknown
  // NFS locks only a file that is open for writing. Elsewhere, another user's readable file will do.
  for (const access of [constants.O_RDWR, constants.O_RDONLY]) {
    try {
      return openSync(file, access | constants.O_CREAT)
    } catch (error) {
      failure = error
    }
  }
  throw new ExpectedError({
    code: 'ERR_LOCK',
    message: `the lock ${file} cannot be taken: ${messageOf(failure)}`,
    hint,
  })
}

/**
 * Has flock(1) lock our descriptor, and returns false if it is busy. The lock belongs to the open file, so it stays with
 * this process after the child has exited.
 */
async function flock(flags: string[], descriptor: number, file: string, options: FileLockOptions): Promise<boolean> {
  const { env, hint, signal } = options
  signal?.throwIfAborted()
  const args = ['--pdeathsig', 'KILL', '--', 'flock', ...flags, '3']
  const spawned = spawn('setpriv', args, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe', descriptor] })
  const child = new Child(spawned, { name: 'flock', command: 'flock', env })
  const cancel = (): void => child.signal('SIGKILL')
  signal?.addEventListener('abort', cancel, { once: true })
  const end = await child.exited
  signal?.removeEventListener('abort', cancel)
  signal?.throwIfAborted()
  if (end.code === 0 || end.code === BUSY) return end.code === 0
  const message = `the lock ${file} cannot be taken (${describeExit(end)}): ${child.stderrTail().join(' ')}`
  throw new ExpectedError({ code: 'ERR_LOCK', message, hint })
}

/**
 * Takes the lock `name` of this machine (of its network namespace). Disposing of the result frees it.
 * @throws the signal's reason when it aborts
 */
export async function lock(name: string, { onWait, signal }: LockOptions = {}): Promise<AsyncDisposable> {
  for (let attempt = 0; ; attempt += 1) {
    signal?.throwIfAborted()
    const held = await tryLock(name)
    if (held !== undefined) return held
    if (attempt === 0) onWait?.()
    await pause(RETRY_MS, signal)
  }
}

/** Like `lock`, but returns undefined if somebody else has it. */
export async function tryLock(name: string): Promise<AsyncDisposable | undefined> {
  // It must not keep a program alive that has forgotten it.
  const server = createServer((socket) => socket.destroy()).unref()
  try {
    await once(server.listen({ path: `\0nestri-${name}` }), 'listening')
    return server
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    return undefined
  }
}
