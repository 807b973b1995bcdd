// SPDX-License-Identifier: Apache-2.0
// Reads commands, runs them in order on a backend, and writes the replies. An invalid line gets an error reply and the
// loop continues. `stop` and the end of input do not wait for a slow command.

import { NestriError } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import { CommandError, MAX_LINE_BYTES } from './contract.ts'
import type { Failure, Reply } from './contract.ts'
import { type CommandParser, lineTooLong } from './line-parser.ts'
import { LineSplitter } from './line-splitter.ts'

/** Commands that may wait for the one before; a host that sends more does not read its replies. */
const MAX_WAITING = 256

/** What all commands have; `version` is that of `hello`. */
export interface AnyCommand {
  id: number
  type: string
  version?: number
}

export interface CommandLoopOptions<Command> {
  /** Of the contract. */
  version: number
  parse: CommandParser<Command>
  /** Gives the result, or a promise of it. */
  run: (command: Command) => unknown
  /** Writes one line. */
  write: (line: string) => void
  /** `stop` came, or the input ended. Called once. */
  onStop: () => void
}

export class CommandLoop<Command extends AnyCommand> {
  readonly #options: CommandLoopOptions<Command>
  readonly #splitter = new LineSplitter(MAX_LINE_BYTES)
  #tail: Promise<void> = Promise.resolve()
  #waiting = 0
  #greeted = false
  #stopped = false

  constructor(options: CommandLoopOptions<Command>) {
    this.#options = options
  }

  /** Takes bytes of standard input. */
  push(chunk: Buffer): void {
    for (const line of this.#splitter.push(chunk)) {
      if ('tooLong' in line) this.#refuse(lineTooLong())
      else this.#onLine(line.text)
    }
  }

  /** Standard input has ended: the host is gone. */
  end(): void {
    this.#stop()
  }

  #onLine(line: string): void {
    const parsed = this.#options.parse(line)
    if ('broken' in parsed) {
      this.#refuse(parsed.broken)
      return
    }
    const { command } = parsed
    if (command.type === 'stop') {
      this.#reply({ type: 'reply', id: command.id, ok: true })
      this.#stop()
    } else if (this.#waiting >= MAX_WAITING) {
      this.#refuse({ id: command.id, code: 'too-many', message: `${MAX_WAITING} commands are already queued` })
    } else {
      this.#waiting += 1
      this.#tail = this.#tail.then(async () => await this.#handle(command))
    }
  }

  async #handle(command: Command): Promise<void> {
    this.#waiting -= 1
    if (this.#stopped) return
    try {
      if (command.type === 'hello') this.#greet(command)
      if (!this.#greeted) throw new CommandError('hello-expected', 'the first command must be hello')
      const result = await this.#options.run(command)
      this.#reply({ type: 'reply', id: command.id, ok: true, ...(result === undefined ? {} : { result }) })
    } catch (error) {
      this.#refuse({ id: command.id, ...failureOf(error) })
    }
  }

  #greet({ version }: Command): void {
    if (version !== this.#options.version) {
      throw new CommandError(
        'version-mismatch',
        `version ${version} is not supported, only ${this.#options.version} is`,
      )
    }
    this.#greeted = true
  }

  #refuse({ id, ...error }: Failure & { id: number | null }): void {
    this.#reply({ type: 'reply', id, ok: false, error: { code: error.code, message: error.message } })
  }

  #reply(reply: Reply): void {
    if (!this.#stopped) this.#options.write(JSON.stringify(reply))
  }

  #stop(): void {
    if (this.#stopped) return
    this.#stopped = true
    this.#options.onStop()
  }
}

/** What a reply says about an error. */
function failureOf(error: unknown): Failure {
  if (error instanceof CommandError || error instanceof NestriError) {
    return { code: error.code, message: error.message.slice(0, 4000) }
  }
  return { code: 'failed', message: messageOf(error).slice(0, 4000) }
}
