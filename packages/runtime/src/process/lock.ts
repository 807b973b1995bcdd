// SPDX-License-Identifier: Apache-2.0
// One program at a time: a lock on a file, for who shares the file, also from containers; and one on a name, for who shares
// the machine, of which nothing is left. Both are the kernel's, and gone the moment that their holder is, however it ends.

import { once } from 'node:events'
import { mkdir } from 'node:fs/promises'
import { createServer } from 'node:net'
import { dirname } from 'node:path'
import { pause } from '../base/clock.ts'
import { ExpectedError } from '../base/errors.ts'
import { describeExit, spawnChild } from './child-process.ts'
import type { Child } from './child-process.ts'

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

/** Holds the lock for as long as its standard input is open, which is as long as we live. */
const HOLD = 'echo held; exec cat >/dev/null'
const BUSY = 75
const RETRY_MS = 200

/**
 * Takes the lock on a file, which is made where it is missing. Disposing of the result frees it.
 * @throws {ExpectedError} when the file cannot be written; the signal's reason when it aborts
 */
export async function lockFile(file: string, options: FileLockOptions): Promise<AsyncDisposable> {
  await mkdir(dirname(file), { recursive: true })
  return await flock(['--nonblock', '--conflict-exit-code', String(BUSY)], file, options)
}

async function flock(flags: readonly string[], file: string, options: FileLockOptions): Promise<Child> {
  const { env, hint, onWait, signal } = options
  signal?.throwIfAborted()
  const held = Promise.withResolvers<'held'>()
  const child = spawnChild({
    name: 'flock',
    command: 'flock',
    args: [...flags, file, 'sh', '-c', HOLD],
    env,
    onStdout: () => held.resolve('held'),
  })
  const cancel = (): void => child.signal('SIGKILL')
  signal?.addEventListener('abort', cancel, { once: true })
  const end = await Promise.race([held.promise, child.exited])
  signal?.removeEventListener('abort', cancel)
  if (end === 'held') return child
  signal?.throwIfAborted()
  if (end.code !== BUSY) {
    const message = `the lock ${file} cannot be taken (${describeExit(end)}): ${child.stderrTail().join(' ')}`
    throw new ExpectedError({ code: 'ERR_LOCK', message, hint })
  }
  onWait?.()
  return await flock([], file, options)
}

/**
 * Takes the lock `name` of this machine (of its network namespace). Disposing of the result frees it.
 * @throws the signal's reason when it aborts
 */
export async function lock(name: string, { onWait, signal }: LockOptions = {}): Promise<AsyncDisposable> {
  for (let attempt = 0; ; attempt += 1) {
    signal?.throwIfAborted()
    // It must not keep a program alive that has forgotten it.
    const server = createServer().unref()
    try {
      await once(server.listen({ path: `\0nestri-${name}` }), 'listening')
      return server
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    }
    if (attempt === 0) onWait?.()
    await pause(RETRY_MS, signal)
  }
}
