// SPDX-License-Identifier: Apache-2.0
// The gateway's handle of one stream in the media process.

import type { NativeOffer, WithoutId } from '@nestri/native'
import { messageOf, withDeadline } from '@nestri/runtime'
import type { ChildStreamEvent, Command } from './contract.ts'
import type { InputRights, MediaStream, StreamEvent, StreamFormat } from './media.ts'

const ANSWER_MS = 10_000

type Request = (command: WithoutId<Command>) => Promise<unknown>

export class RemoteStream implements MediaStream {
  readonly #stream: number
  readonly #request: Request
  readonly #onEvent: (event: StreamEvent) => void
  /** In the order of their offers. */
  readonly #answers = new Set<PromiseWithResolvers<string>>()
  #endReason: string | undefined

  constructor(stream: number, request: Request, onEvent: (event: StreamEvent) => void) {
    this.#stream = stream
    this.#request = request
    this.#onEvent = onEvent
  }

  async connect(offer: NativeOffer): Promise<string> {
    if (offer.codec === 'VP8' || offer.codec === 'VP9') throw new Error(`Moonlight cannot decode ${offer.codec}`)
    const answer = Promise.withResolvers<string>()
    this.#answers.add(answer)
    this.#ask({ type: 'connect', stream: this.#stream, offer }).catch((error: unknown) => {
      this.#answers.delete(answer)
      answer.reject(error)
    })
    return await withDeadline(answer.promise, ANSWER_MS, 'the answer of the media process')
  }

  async play(format: StreamFormat): Promise<void> {
    await this.#ask({ type: 'play', stream: this.#stream, format })
  }

  setInput(rights: InputRights): void {
    this.#tell({ type: 'input', stream: this.#stream, rights })
  }

  setParity(parity: { percent: number; minPackets: number }): void {
    this.#tell({ type: 'parity', stream: this.#stream, parity })
  }

  requestKeyFrame(): void {
    this.#tell({ type: 'key-frame', stream: this.#stream })
  }

  close(hasFailed = false): void {
    this.#tell({ type: hasFailed ? 'abort' : 'close', stream: this.#stream })
    this.#end('the stream was closed')
  }

  /** Takes an event of the media process. */
  take(event: ChildStreamEvent): void {
    if (this.#endReason !== undefined) return
    if (event.type === 'ended') this.#end(event.reason)
    if (event.type !== 'answer' && event.type !== 'refusal') return this.#onEvent(event)
    const [oldest] = this.#answers
    if (oldest === undefined) return
    this.#answers.delete(oldest)
    if (event.type === 'answer') oldest.resolve(event.sdp)
    else oldest.reject(new Error(event.reason))
  }

  #end(reason: string): void {
    this.#endReason ??= reason
    for (const { reject } of this.#answers) reject(new Error(reason))
    this.#answers.clear()
  }

  async #ask(command: WithoutId<Command>): Promise<void> {
    if (this.#endReason !== undefined) throw new Error(this.#endReason)
    await this.#request(command)
  }

  /** A failure ends the stream, which would otherwise go on with outdated rights. */
  #tell(command: WithoutId<Command>): void {
    this.#ask(command).catch((error: unknown) => {
      if (this.#endReason !== undefined) return
      this.close(true)
      this.#onEvent({ type: 'ended', reason: messageOf(error) })
    })
  }
}
