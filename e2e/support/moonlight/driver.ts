// SPDX-License-Identifier: Apache-2.0
// Runs driver/main.py. It loads moonlight-python, which is GPL-3.0, so it has a process of its own and is never shipped.

import { join } from 'node:path'
import { type Child, describeExit, spawnChild, withDeadline } from '@nestri/runtime'
import { baseEnv, VERBOSE } from '../config.ts'
import { pythonWithPinned } from '../foreign/foreign-programs.ts'
import type { MoonlightEvent, MoonlightFrame, MoonlightOptions } from './types.ts'

const FOLDER = join(import.meta.dirname, 'driver')
/** Apps wait two minutes for a launch. */
const ANSWER_MS = 130_000

type Message =
  | MoonlightEvent
  | { type: 'frame'; frame: MoonlightFrame }
  | { type: 'result'; id: number; value: unknown }
  | { type: 'error'; id: number; message: string; status: number }

/** If the host has refused, the message is its `status_message`. */
export class MoonlightError extends Error {
  /** The host's `status_code`, or 0 for any other failure. */
  readonly status: number

  constructor(message: string, status: number, options?: ErrorOptions) {
    super(message, options)
    this.status = status
  }
}

/**
 * Installs the client unless it is in the cache, and returns its Python. Call it before `enterOwnNetwork`, because that
 * network reaches no package registry.
 */
export async function prepareMoonlight(): Promise<string> {
  return join(await pythonWithPinned('moonlight', join(FOLDER, 'requirements.txt')), 'python')
}

export class Driver implements AsyncDisposable {
  readonly child: Child
  /** What the command `frames` has delivered. */
  readonly frames: MoonlightFrame[] = []
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  #nextId = 0

  constructor(python: string, options: MoonlightOptions & { identity: string }) {
    const { address = '127.0.0.1', port, identity, network, onEvent } = options
    const pythonArgs = ['-B', join(FOLDER, 'main.py'), address, String(port), identity]
    const [command, args] = network?.command(python, pythonArgs) ?? [python, pythonArgs]
    this.child = spawnChild({
      name: 'moonlight',
      command,
      args,
      env: baseEnv(),
      onStdout: (line) => this.#onMessage(JSON.parse(line) as Message, onEvent),
      onStderr: (line) => {
        if (VERBOSE && line !== '') process.stderr.write(`moonlight: ${line}\n`)
      },
    })
  }

  /** @throws {MoonlightError} if the command fails or the process ends */
  async call<T = void>(command: string, ...args: unknown[]): Promise<T> {
    const id = this.#nextId++
    const answer = Promise.withResolvers<unknown>()
    this.#pending.set(id, answer)
    this.child.writeLine(JSON.stringify({ id, command, args }))
    void this.child.exited.then((status) =>
      this.#fail(id, `the Moonlight client ended with ${describeExit(status)}`, 0),
    )
    try {
      return (await withDeadline(answer.promise, ANSWER_MS, `Moonlight's ${command}`)) as T
    } finally {
      this.#pending.delete(id)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.child.stop()
  }

  #onMessage(message: Message, onEvent: MoonlightOptions['onEvent']): void {
    if (message.type === 'result') this.#pending.get(message.id)?.resolve(message.value)
    else if (message.type === 'error') this.#fail(message.id, message.message, message.status)
    else if (message.type === 'frame') this.frames.push(message.frame)
    else onEvent?.(message)
  }

  #fail(id: number, message: string, status: number): void {
    this.#pending.get(id)?.reject(new MoonlightError(message, status, { cause: this.child.stderrTail().join('\n') }))
  }
}
