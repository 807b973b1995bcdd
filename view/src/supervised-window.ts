// SPDX-License-Identifier: Apache-2.0
// Restarts the window process when it dies, restores its settings, and excludes the decoder that crashed it.

import { EventEmitter } from 'node:events'
import { CommandError } from '@nestri/native'
import type { Decoders } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { CommandBody, WindowEvent } from './window/contract.ts'
import { DECODERS } from './window/decoders.ts'
import type { ViewConfig } from './config.ts'
import { failure } from './failure.ts'
import { WindowProcess } from './window-process.ts'

/** More deaths than these within the time mean that another start does not help. */
const MAX_RESTARTS = 3
const WITHIN_MS = 60_000

type Setting = Extract<CommandBody, { type: 'surface' | 'input' | 'expect' }>

export class SupervisedWindow extends EventEmitter<{ event: [WindowEvent]; reopened: []; failed: [unknown] }> {
  /** What draws it. */
  output = ''
  /** Those that have not failed. */
  decoders: Decoders | undefined
  /** The mode of the window's display, such as `1920x1080@60`. */
  display = ''
  readonly #config: ViewConfig
  readonly #log: Logger
  readonly #settings = new Map<string, Setting>()
  readonly #excluded: string[] = []
  #process: WindowProcess | undefined
  #isOpen = false
  #decoder = ''
  #deathsMs: number[] = []

  constructor(config: ViewConfig, log: Logger) {
    super()
    this.#config = config
    this.#log = log
  }

  async open(): Promise<void> {
    const child = new WindowProcess(this.#config, this.#log, {
      onEvent: (event) => {
        this.#log.debug(event, 'window')
        if (event.type === 'probing') this.#decoder = event.name
        if (event.type === 'decoders') this.decoders = event.decoders
        if (event.type === 'notification' && event.what === 'display') this.display = event.text
        if (event.type === 'error') this.emit('failed', failure(event))
        else this.emit('event', event)
      },
      onEnded: (end) => this.#onEnded(end),
    })
    this.#process = child
    await child.hello()
    this.output = await child.ask({ type: 'start', window: { ...this.#config.window, excluded: this.#excluded } })
    this.#log.debug({ output: this.output }, 'window open')
    child.expectEvents()
    this.#isOpen = true
    for (const setting of this.#settings.values()) this.#send(setting)
  }

  /** Holds from now on, for later processes too. */
  set(setting: Setting): void {
    if (JSON.stringify(setting) === JSON.stringify(this.#settings.get(setting.type))) return
    this.#settings.set(setting.type, setting)
    this.#send(setting)
  }

  /** Undefined = the process is being replaced; `reopened` follows. @throws {CommandError} where it refuses */
  async ask(command: CommandBody): Promise<string | undefined> {
    const child = this.#isOpen ? this.#process : undefined
    return await child?.ask(command).catch((error: unknown) => {
      if (!(error instanceof CommandError) || !['gone', 'timeout'].includes(error.code)) throw error
      if (error.code === 'timeout') {
        this.#blameDecoder()
        child.kill()
      }
      return undefined
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOpen = false
    await this.#process?.[Symbol.asyncDispose]()
  }

  #send(setting: Setting): void {
    this.ask(setting).catch((error: unknown) => this.#log.warn({ err: error }, 'the window rejected a setting'))
  }

  /** Only one of a GPU: the fault may as well lie elsewhere, and after software there is nothing left. */
  #blameDecoder(): void {
    if (DECODERS.some(({ element, family }) => element === this.#decoder && family !== 'software'))
      this.#excluded.push(this.#decoder)
  }

  #onEnded({ reason, crashed }: { reason: string; crashed: boolean }): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#log.debug({ reason }, 'window lost')
    if (crashed) this.#blameDecoder()
    const nowMs = performance.now()
    this.#deathsMs = [...this.#deathsMs.filter((atMs) => nowMs - atMs < WITHIN_MS), nowMs]
    if (this.#deathsMs.length > MAX_RESTARTS) {
      this.emit(
        'failed',
        failure({ code: 'ERR_CRASHES', message: `${MAX_RESTARTS + 1} times within a minute, ${reason}` }),
      )
      return
    }
    this.open().then(
      () => this.emit('reopened'),
      (error: unknown) => this.emit('failed', error),
    )
  }
}
