// SPDX-License-Identifier: Apache-2.0
// Turns media on the signalling socket on and off, and knows why it cannot be used.

import { DECODER_TITLES, type DecoderName, type RelayToViewer } from '@nestri/protocol'
import type { DecoderReport } from '@nestri/viewer'
import { socketProblem, webCodecsProblem } from '../../shared/browser-needs.ts'
import { knownDecoders, webCodecsDecoders } from '../../shared/decoders.ts'
import { sentence } from '../../shared/text.ts'
import { SocketMedia, type SocketMediaOptions } from './socket-media.ts'

export interface SocketFallbackOptions extends Omit<SocketMediaOptions, 'onUndecodable'> {
  decoders: DecoderReport
  onNote(text: string): void
}

export class SocketFallback {
  /** Set from the request on. */
  media: SocketMedia | undefined
  /** Whether the page shows its video, or a gamepad sends its input there. */
  isInUse = false
  readonly #options: SocketFallbackOptions
  #isOffered = false
  #isNeeded = false
  #format: string | undefined
  /** WebCodecs has failed with the room's present format. */
  #undecodable: DecoderName | undefined

  constructor(options: SocketFallbackOptions) {
    this.#options = options
  }

  /** Why the socket carries nothing, in sentences. Undefined if it does, or soon will. */
  get problem(): string | undefined {
    if (this.media?.refusal !== undefined) return sentence(this.media.refusal.message)
    return this.#undecodable !== undefined && this.#options.decoders.expectsChange ? undefined : this.#obstacle()
  }

  /** The request is unanswered. If the relay agrees, it closes the WebRTC connection, however well that works by then. */
  get isAsking(): boolean {
    return this.media?.inputOpen === false && this.media.refusal === undefined
  }

  /** Asks for media on the socket, unless that is done or impossible. */
  start(): void {
    this.#isNeeded = true
    if (this.media !== undefined || this.#obstacle() !== undefined) return
    const { decoders, isInputOnly } = this.#options
    this.media = new SocketMedia({ ...this.#options, onUndecodable: (name) => this.#onUndecodable(name) })
    this.media.request()
    if (isInputOnly) return
    if (knownDecoders() === undefined) void webCodecsDecoders().then((found) => decoders.claim(found))
    if (!('AudioDecoder' in globalThis)) this.#options.onNote('On this network, this browser cannot play the sound.')
  }

  stop(): void {
    if (this.media !== undefined && this.#isOffered) this.#options.link.send({ type: 'socket-media', on: false })
    this.media?.close()
    this.media = undefined
    this.isInUse = false
    this.#isNeeded = false
  }

  onMessage(message: RelayToViewer): void {
    this.media?.onMessage(message)
    if (message.type === 'room-state' && message.format !== this.#format) {
      this.#format = message.format
      this.#undecodable = undefined
      if (this.#isNeeded) this.start()
    }
    if (message.type !== 'welcome') return
    this.#isOffered = message.canSocketMedia === true
    if (this.#isOffered) this.media?.request()
    else this.stop()
  }

  #obstacle(): string | undefined {
    if (!this.#isOffered) return socketProblem('a newer server')
    if (this.#undecodable !== undefined) return socketProblem(`a decoder for ${DECODER_TITLES[this.#undecodable]}`)
    return this.#options.isInputOnly ? undefined : webCodecsProblem()
  }

  #onUndecodable(name: DecoderName): void {
    this.#undecodable = name
    this.stop()
    this.#isNeeded = true
    this.#options.decoders.fail(name)
  }
}
