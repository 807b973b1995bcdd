// SPDX-License-Identifier: Apache-2.0
// Starts the media process, and another if it dies. Its streams end with it: a new process would repeat their nonces.

import { CommandError, entryOf, NativeProcess, type WithoutId } from '@nestri/native'
import { ExpectedError, keepRunning, type Logger, messageOf } from '@nestri/runtime'
import { type Command, MEDIA_CONTRACT_VERSION, type MediaEvent, parseOutputLine } from './contract.ts'
import type { Media, MediaStream, StreamEvent, StreamKeys } from './media.ts'
import { RemoteStream } from './remote-stream.ts'

/** The first time, GStreamer scans all its plugins. */
const HELLO_MS = 120_000

interface MediaOptions {
  address: string
  port: number
  /** The whole environment of the process. */
  env: Readonly<Record<string, string>>
  log: Logger
  /** The process has ended unasked. */
  onExit: () => void
}

class MediaProcess implements Media, AsyncDisposable {
  /** Resolves with the reason. */
  readonly ended: Promise<string>
  readonly #child: NativeProcess<WithoutId<Command>, MediaEvent>
  readonly #streams = new Map<number, RemoteStream>()
  #nextStream = 1
  #isListening = false

  constructor({ env, log }: MediaOptions) {
    const { promise, resolve } = Promise.withResolvers<string>()
    this.ended = promise
    this.#child = new NativeProcess({
      name: 'media process',
      parse: parseOutputLine,
      args: entryOf('./main', import.meta.url),
      env,
      log,
      onEvent: (message) => {
        if (message.type !== 'stream') return
        this.#streams.get(message.stream)?.take(message.event)
        if (message.event.type === 'ended') this.#streams.delete(message.stream)
      },
      onEnded: ({ reason }) => {
        this.#isListening = false
        for (const stream of this.#streams.values())
          stream.take({ type: 'ended', reason: 'the media process has ended' })
        resolve(reason)
      },
    })
  }

  /** Ends the process if it fails. */
  async listen({ address, port }: MediaOptions): Promise<void> {
    try {
      await this.#child.request({ type: 'hello', version: MEDIA_CONTRACT_VERSION, address, port }, HELLO_MS)
    } catch (error) {
      await this[Symbol.asyncDispose]()
      throw startError(error)
    }
    this.#child.expectEvents()
    this.#isListening = true
  }

  async open(keys: StreamKeys, onEvent: (event: StreamEvent) => void): Promise<MediaStream> {
    if (!this.#isListening) throw new Error('the media process is restarting')
    const id = this.#nextStream++
    await this.#child.request({ type: 'open', stream: id, keys })
    const stream = new RemoteStream(id, async (command) => await this.#child.request(command), onEvent)
    this.#streams.set(id, stream)
    return stream
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#child[Symbol.asyncDispose]()
  }
}

function startError(error: unknown): ExpectedError {
  if (error instanceof CommandError && error.code === 'ERR_PORT_IN_USE') {
    const hint =
      'End any other Moonlight host here, or choose another port with --moonlight-port N (or NESTRI_GATEWAY_LISTEN_PORT).'
    return new ExpectedError({ code: error.code, message: error.message, hint })
  }
  return new ExpectedError({
    code: 'ERR_BACKEND',
    message: `the gateway's media process cannot start: ${messageOf(error).replace(/\nRequire stack.*/s, '')}`,
    hint: 'Start the library with --moonlight, which builds the native code and names missing packages.',
  })
}

/**
 * Resolves once the UDP port is open.
 * @throws {ExpectedError} if the addon or the port is unavailable
 */
export async function startMedia(options: MediaOptions): Promise<Media & AsyncDisposable> {
  let current = new MediaProcess(options)
  await current.listen(options)
  const closing = new AbortController()
  const running = keepRunning({
    signal: closing.signal,
    run: async (attempt) => {
      if (attempt === 1) return await current.ended
      current = new MediaProcess(options)
      return await current.listen(options).then(async () => await current.ended, messageOf)
    },
    onEnd: (reason, { waitMs }) => {
      options.log.error({ reason, waitMs }, 'restarting the media process')
      options.onExit()
    },
  })
  return {
    open: async (keys, onEvent) => await current.open(keys, onEvent),
    async [Symbol.asyncDispose]() {
      closing.abort()
      await current[Symbol.asyncDispose]()
      await running
    },
  }
}
