// SPDX-License-Identifier: Apache-2.0
// A stream of JSON messages to another relay. Enforces size, rate and backlog limits, and never throws on bad input.

import type { Connection, Stream, StreamMessageEvent } from '@libp2p/interface'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { fullBucket, takeToken } from '../flow/token-bucket.ts'
import type { MeshStream } from './contract.ts'
import { encodeFrame, FrameDecoder, MAX_FRAME_BYTES } from './frames.ts'

/** Most bytes that wait for a peer that does not read, before it is given up. */
const MAX_WAITING_BYTES = 1024 * 1024
/** Time for the end of a stream, in ms. */
const CLOSE_MS = 2_000
/** Messages that a peer may send on one stream: a sync sends hundreds at once, nothing sends thousands a second. */
const RATE = { perSecond: 500, burst: 5_000 }

export class JsonStream implements MeshStream {
  readonly peer: string
  readonly remoteAddress: string | undefined
  readonly #stream: Stream
  readonly #log: Logger
  readonly #decoder = new FrameDecoder()
  #bucket = fullBucket(RATE, performance.now())
  #ended: string | undefined
  #onClosed: ((reason: string) => void) | undefined

  constructor(stream: Stream, connection: Connection, log: Logger) {
    this.peer = connection.remotePeer.toString()
    this.remoteAddress = addressOf(connection)
    this.#stream = stream
    this.#log = log
    stream.maxReadBufferLength = MAX_WAITING_BYTES
    stream.addEventListener('close', ({ error }) => this.#end(error?.message ?? 'the other relay ended the stream'))
    // All that was said before has been heard by then.
    stream.addEventListener('end', () => this.close('the other relay ended the stream'))
    // It may have ended before anybody listened.
    if (stream.status !== 'open' || stream.readableEnded) this.close('the stream had ended')
  }

  send(message: object): void {
    if (this.#ended !== undefined) return
    try {
      const frame = encodeFrame(Buffer.from(JSON.stringify(message)))
      if (frame.length > MAX_FRAME_BYTES) {
        this.#log.error(
          { peer: this.peer, lengthBytes: frame.length },
          'message to a relay is too large and was not sent',
        )
        return
      }
      if (this.#stream.writeBufferLength + frame.length > MAX_WAITING_BYTES) {
        this.#cut('the peer is not reading: send buffer is full')
        return
      }
      this.#stream.send(frame)
    } catch (error) {
      this.#cut(messageOf(error))
    }
  }

  onMessage(handler: (message: unknown) => void): void {
    this.#stream.addEventListener('message', ({ data }: StreamMessageEvent) => {
      if (this.#ended !== undefined) return
      try {
        for (const frame of this.#decoder.push(data.subarray())) this.#handle(frame, handler)
      } catch (error) {
        // What a handler throws ends at this peer, never at the relay.
        this.#log.warn({ peer: this.peer, err: error }, 'mesh message handler failed')
        this.#cut(messageOf(error))
      }
    })
  }

  onClosed(handler: (reason: string) => void): void {
    if (this.#ended === undefined) this.#onClosed = handler
    else this.#notify(handler, this.#ended)
  }

  close(reason = 'this relay ended the stream'): void {
    if (this.#ended !== undefined) return
    this.#end(reason)
    // What was sent may still go out; the other end has its side closed by then, or is cut off.
    this.#stream.close({ signal: AbortSignal.timeout(CLOSE_MS) }).catch((error: Error) => this.#stream.abort(error))
    const cut = setTimeout(() => this.#stream.abort(new Error(reason)), CLOSE_MS)
    cut.unref()
    this.#stream.addEventListener('close', () => clearTimeout(cut))
  }

  #handle(frame: Buffer, handler: (message: unknown) => void): void {
    if (this.#ended !== undefined) return
    const bucket = takeToken(this.#bucket, RATE, performance.now())
    if (bucket === undefined) throw new Error(`more than ${RATE.perSecond} messages a second`)
    this.#bucket = bucket
    const message: unknown = JSON.parse(frame.toString('utf8'))
    if (typeof message !== 'object' || message === null) throw new Error('a message is not a JSON object')
    handler(message)
  }

  #cut(reason: string): void {
    // First, so that this is the reason and not what the abort brings about.
    this.#end(reason)
    this.#stream.abort(new Error(reason))
  }

  #end(reason: string): void {
    if (this.#ended !== undefined) return
    this.#ended = reason
    if (this.#onClosed !== undefined) this.#notify(this.#onClosed, reason)
  }

  #notify(handler: (reason: string) => void, reason: string): void {
    try {
      handler(reason)
    } catch (error) {
      this.#log.error({ peer: this.peer, err: error }, 'stream close handler failed')
    }
  }
}

/** The address that the connection has at its other end; none where it runs over a third relay. */
function addressOf({ direct, remoteAddr }: Connection): string | undefined {
  const [first] = remoteAddr.getComponents()
  return direct && (first?.name === 'ip4' || first?.name === 'ip6') ? first.value : undefined
}
