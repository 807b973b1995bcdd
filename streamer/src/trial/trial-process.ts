// SPDX-License-Identifier: Apache-2.0
// The encoder process in which the trials of one path run. It is replaced after a crash, and given up after a hang.

import { CommandError } from '@nestri/native'
import { type Logger, messageOf, withDeadline } from '@nestri/runtime'
import type { CommandBody } from '../encoder/contract.ts'
import { EncoderProcess } from '../encoder/encoder-process.ts'
import { withoutDebugText } from '../pipeline/fallback-reason.ts'
import { type Deadlines, deadlinesFor, KILL_MS } from './deadlines.ts'

/** How the addon's message for a missing frame begins. */
const NO_FRAME = 'the encoder returned no frame within'
/** If CUDA refuses an OpenGL buffer, NVENC's element copies it through the CPU. Only this warning in its log tells. */
const SILENT_COPY = 'GL interop failed'
const NVENC_WARNINGS = 'nvencoder:2'

/** After `error`, the process can try another encoder. */
export class TrialFailure extends Error {
  override readonly name = 'TrialFailure'
  readonly kind: 'error' | 'crash' | 'hang' | 'picture'

  constructor(kind: TrialFailure['kind'], message: string) {
    super(message)
    this.kind = kind
  }
}

export interface TrialProcessOptions {
  env: Readonly<Record<string, string>>
  log: Logger
  /** Kills the process. */
  signal: AbortSignal
}

export class TrialProcess implements AsyncDisposable {
  readonly #options: TrialProcessOptions
  readonly #kill = (): void => this.#current?.child.kill()
  #current: { child: EncoderProcess; greeted: Promise<void> } | undefined
  #deadlines = deadlinesFor(0)
  #hasCopiedSilently = false

  constructor(options: TrialProcessOptions) {
    this.#options = options
    options.signal.addEventListener('abort', this.#kill)
  }

  /** They suit this machine once a request has been answered. */
  get deadlines(): Deadlines {
    return this.#deadlines
  }

  /** Starts the process ahead of its first request. */
  start(): { child: EncoderProcess; greeted: Promise<void> } {
    if (this.#current !== undefined) return this.#current
    const { env, log } = this.#options
    const startedAtMs = performance.now()
    const child = new EncoderProcess({
      env: { ...env, GST_DEBUG: NVENC_WARNINGS, GST_DEBUG_FILE: '', GST_DEBUG_NO_COLOR: '1' },
      log,
      onEvent: () => undefined,
      onEnded: () => undefined,
      onStderr: (line) => {
        this.#hasCopiedSilently ||= line.includes(SILENT_COPY)
      },
    })
    const greeted = child.hello().then(() => {
      this.#deadlines = deadlinesFor(performance.now() - startedAtMs)
    })
    // The first request reports it.
    greeted.catch(() => undefined)
    this.#current = { child, greeted }
    return this.#current
  }

  /** @throws {TrialFailure} */
  async request(command: CommandBody): Promise<unknown> {
    try {
      this.#options.signal.throwIfAborted()
      const { child, greeted } = this.start()
      await greeted
      // The addon times each frame. This deadline is for calls that block in the driver.
      const result = await child.request(command, 2 * this.#deadlines.frameMs)
      if (!this.#hasCopiedSilently) return result
      throw new Error("CUDA refuses OpenGL's buffers; check that OpenGL runs on the NVIDIA card that encodes")
    } catch (error) {
      this.#hasCopiedSilently = false
      const failure = failureOf(error)
      if (failure.kind !== 'error') await this.end()
      throw failure
    }
  }

  /** Kills the process; it has nothing to save. The next request starts another. */
  async end(): Promise<void> {
    const child = this.#current?.child
    this.#current = undefined
    if (child === undefined) return
    child.kill()
    await withDeadline(child[Symbol.asyncDispose](), KILL_MS, 'its end').catch(() => undefined)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#options.signal.removeEventListener('abort', this.#kill)
    await this.end()
  }
}

function failureOf(error: unknown): TrialFailure {
  const message = withoutDebugText(messageOf(error))
  const code = error instanceof CommandError ? error.code : ''
  if (code === 'gone') return new TrialFailure('crash', `the driver crashed: ${message}`)
  if (code === 'timeout') return new TrialFailure('hang', 'the driver hangs: the encoder process does not answer')
  if (message.startsWith(NO_FRAME)) return new TrialFailure('hang', `the driver hangs: ${message}`)
  return new TrialFailure('error', message)
}
