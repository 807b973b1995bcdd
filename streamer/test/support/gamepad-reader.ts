// SPDX-License-Identifier: Apache-2.0
// A program that runs with a game's view of the gamepads.

import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { waitFor } from '@nestri/runtime'
import { withGamepads } from '../../src/runner/game/gamepads.ts'
import type { Gamepads } from '../../src/runner/game/gamepads.ts'
import { ordinaryEnv } from './environment.ts'

export class Reader implements AsyncDisposable {
  /** Its output and errors so far. */
  said = ''
  readonly child: ChildProcess
  readonly closed: Promise<unknown>

  constructor(seen: Pick<Gamepads, 'env'>, command: readonly string[], env: Record<string, string> = {}) {
    const [program = '', ...args] = command
    this.child = spawn(program, args, { env: withGamepads({ ...ordinaryEnv(), ...env }, seen) })
    this.closed = once(this.child, 'close')
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (text: Buffer) => {
        this.said += text.toString()
      })
    }
  }

  async says(pattern: RegExp): Promise<void> {
    await waitFor(() => pattern.test(this.said), { what: String(pattern), deadlineMs: 20_000 }).catch(
      (error: unknown) => {
        throw new Error(`${String(error)}; it said:\n${this.said}`)
      },
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill('SIGKILL')
    await this.closed
  }
}

/** The whole output of a program that ends by itself. */
export async function outputOf(seen: Pick<Gamepads, 'env'>, command: readonly string[]): Promise<string> {
  const reader = new Reader(seen, command)
  await reader.closed
  return reader.said
}
