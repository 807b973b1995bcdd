// SPDX-License-Identifier: Apache-2.0
// Starts the encoder process while the desktop starts, so that it has loaded when the stream asks for it.

import { isDeepStrictEqual } from 'node:util'
import { EncoderProcess } from '../encoder/encoder-process.ts'
import type { EncoderProcessOptions } from '../encoder/encoder-process.ts'

/** These are unknown so early. The session's request names display and sound server. */
const LATE_VARIABLES: ReadonlySet<string> = new Set(['DISPLAY', 'PULSE_SERVER', 'PIPEWIRE_RUNTIME_DIR'])

type Start = Pick<EncoderProcessOptions, 'env' | 'log'>

export class EarlyEncoder implements AsyncDisposable {
  #unused: { process: EncoderProcess; start: Start } | undefined
  #owner: EncoderProcessOptions | undefined
  #closing: Promise<void> | undefined

  start(start: Start): void {
    const process = new EncoderProcess({
      ...start,
      args: ['--preload'],
      onEvent: (event) => this.#owner?.onEvent(event),
      onEnded: (end) => {
        this.#unused = undefined
        this.#owner?.onEnded(end)
      },
    })
    this.#unused = { process, start }
  }

  /** The early process, once, if it lives and was started as `options` ask. Otherwise a new one. */
  take(options: EncoderProcessOptions): EncoderProcess {
    const unused = this.#unused
    if (unused === undefined || !isDeepStrictEqual(essenceOf(unused.start), essenceOf(options))) {
      this.#discard()
      return new EncoderProcess(options)
    }
    this.#unused = undefined
    this.#owner = options
    return unused.process
  }

  /** Ends the early process, unless it was taken. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#discard()
    await this.#closing
  }

  #discard(): void {
    // It has no session to close, and may still be loading.
    this.#unused?.process.kill()
    this.#closing ??= this.#unused?.process[Symbol.asyncDispose]()
    this.#unused = undefined
  }
}

function essenceOf({ env, args = [] }: Pick<EncoderProcessOptions, 'env' | 'args'>): object {
  return { args, env: Object.fromEntries(Object.entries(env).filter(([name]) => !LATE_VARIABLES.has(name))) }
}
