// SPDX-License-Identifier: Apache-2.0
// The parent's side of a native child process: spawns it so that it dies with the parent, sends commands with a timeout
// for each reply, and reports its exit with its last output.

import { describeExit, isInDist, ownProgram, spawnChild, withDeadline } from '@nestri/runtime'
import type { Child, ExitStatus, Logger } from '@nestri/runtime'
import { CommandError, type Reply } from './contract.ts'
import type { OutputParser } from './line-parser.ts'

/** Longest waits for a reply, and for its end. */
const REPLY_MS = 8_000
const STOP_MS = 1_500

/** A running session says something every second; silence means that the process hangs. */
const SILENCE_MS = 6_000

/** Signals that a program gives itself by a fault. */
const CRASHES: ReadonlySet<string> = new Set(['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'])

export interface NativeProcessOptions<Event> {
  /** What messages call it, e.g. `encoder process`. */
  name: string
  parse: OutputParser<Event>
  /** The whole environment of the process. */
  env: Readonly<Record<string, string>>
  /** Arguments of Node. */
  args: readonly string[]
  log: Logger
  onEvent: (event: Event) => void
  /** Gets each line that its libraries print. */
  onStderr?: (line: string) => void
  /** The process is gone, with its last words; `crashed` = by a fault of its own. Called once. */
  onEnded: (end: { reason: string; crashed: boolean }) => void
}

interface Waiting {
  resolve: (result: unknown) => void
  reject: (error: Error) => void
}

export class NativeProcess<CommandBody extends { type: string }, Event extends { type: string; message?: string }>
  implements AsyncDisposable
{
  readonly #options: NativeProcessOptions<Event>
  readonly #child: Child
  readonly #waiting = new Map<number, Waiting>()
  #nextId = 1
  #lastEvent = ''
  #lastMessageAtMs = performance.now()
  #watch: NodeJS.Timeout | undefined
  #ended: string | undefined

  constructor(options: NativeProcessOptions<Event>) {
    this.#options = options
    this.#child = spawnChild({
      name: `the ${options.name}`,
      command: process.execPath,
      args: options.args,
      env: options.env,
      onStdout: (line) => this.#onLine(line),
      onStderr: (line) => {
        options.log.debug({ line }, `${options.name} stderr`)
        options.onStderr?.(line)
      },
    })
    void this.#child.exited.then((status) => this.#onExit(status))
  }

  /** Process id, or undefined where it could not be started. */
  get pid(): number | undefined {
    return this.#child.pid
  }

  /** From now on it says something every second, and is killed if it does not. */
  expectEvents(): void {
    this.#lastMessageAtMs = performance.now()
    this.#watch = setInterval(() => this.#onSilence(), 1_000)
  }

  /**
   * Sends a command and waits for its reply.
   * @throws {CommandError} with the code of a refusal, `gone` when the process ended, `timeout` when it did not answer
   */
  async request(body: CommandBody, timeoutMs: number = REPLY_MS): Promise<unknown> {
    if (this.#ended !== undefined) throw new CommandError('gone', this.#ended)
    const id = this.#nextId++
    const { promise, resolve, reject } = Promise.withResolvers<unknown>()
    this.#waiting.set(id, { resolve, reject })
    this.#child.writeLine(JSON.stringify({ id, ...body }))
    try {
      return await withDeadline(promise, timeoutMs, `${body.type} of the ${this.#options.name}`)
    } catch (error) {
      throw error instanceof CommandError ? error : new CommandError('timeout', String(error))
    } finally {
      this.#waiting.delete(id)
    }
  }

  /** Ends it at once, because it does not answer. `onEnded` follows. */
  kill(): void {
    this.#child.signal('SIGKILL')
  }

  /** Ends it in order, or by force when that takes too long. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#ended === undefined) {
      this.#child.writeLine(JSON.stringify({ id: this.#nextId++, type: 'stop' }))
      await withDeadline(this.#child.exited, STOP_MS, 'the end').catch(() => undefined)
    }
    await this.#child.stop({ graceMs: 0 })
  }

  #onLine(line: string): void {
    this.#lastMessageAtMs = performance.now()
    const message = this.#options.parse(line)
    if (message === undefined) {
      this.#options.log.debug({ line: line.slice(0, 500) }, `${this.#options.name} printed an unrecognized line`)
    } else if (isReply(message)) {
      this.#onReply(message)
    } else {
      if (message.type === 'error') this.#lastEvent = message.message ?? ''
      this.#options.onEvent(message)
    }
  }

  #onReply(reply: Reply): void {
    const waiting = reply.id === null ? undefined : this.#waiting.get(reply.id)
    if (waiting === undefined) {
      if (!reply.ok) this.#options.log.warn({ error: reply.error }, `${this.#options.name} refused a command`)
    } else if (reply.ok) {
      waiting.resolve(reply.result)
    } else {
      waiting.reject(new CommandError(reply.error.code, reply.error.message))
    }
  }

  #onSilence(): void {
    if (performance.now() - this.#lastMessageAtMs < SILENCE_MS) return
    this.#lastEvent = `no output for ${SILENCE_MS / 1000} s`
    this.kill()
  }

  #onExit(status: ExitStatus): void {
    clearInterval(this.#watch)
    // Its last lines may still be in the pipe when the kernel has already told its end.
    setImmediate(() => {
      const output = this.#child.stderrTail().join('\n')
      const detail = [this.#lastEvent, output].filter((text) => text !== '').join('; ')
      const reason = `the ${this.#options.name} ended with ${describeExit(status)}${detail === '' ? '' : `: ${detail}`}`
      this.#ended = reason
      for (const { reject } of this.#waiting.values()) reject(new CommandError('gone', reason))
      this.#waiting.clear()
      this.#options.onEnded({ reason, crashed: status.signal !== null && CRASHES.has(status.signal) })
    })
  }
}

function isReply(message: { type: string }): message is Reply {
  return message.type === 'reply'
}

/** What Node is told to run a program beside the file at `url`, as source or as it was built. */
export function entryOf(program: string, url: string): string[] {
  const file = ownProgram(program, url)
  return isInDist(url) ? [file] : ['--conditions=source', file]
}
