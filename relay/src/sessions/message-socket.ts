// SPDX-License-Identifier: Apache-2.0
// A WebSocket that carries JSON messages of one schema, and optionally binary ones. Validates messages, enforces size,
// rate, idle and backlog limits, and never throws on bad input.

import {
  HELLO_TIMEOUT_MS,
  MAX_BUFFERED_BYTES,
  MAX_MESSAGE_BYTES,
  MESSAGES_BURST,
  MESSAGES_PER_SECOND,
  NestriError,
  parseMessage,
  SOCKET_INPUTS_PER_SECOND,
} from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { GenericSchema, InferOutput } from 'valibot'
import type { RawData, WebSocket } from 'ws'
import { fullBucket, takeToken } from '../flow/token-bucket.ts'
import type { TokenBucket } from '../flow/token-bucket.ts'

const RATE = { perSecond: MESSAGES_PER_SECOND, burst: MESSAGES_BURST }
/** After a stall of TCP, the input of several seconds arrives at once. */
const BINARY_RATE = { perSecond: SOCKET_INPUTS_PER_SECOND, burst: 4 * SOCKET_INPUTS_PER_SECOND }
/** The backlog of a socket with media must hold the largest key frame. */
const MAX_BUFFERED_MEDIA_BYTES = 6 * 1024 * 1024

/** Close codes (RFC 6455 §7.4); docs/protocol.md lists them. */
export const CLOSE = { normal: 1000, goingAway: 1001, refused: 1008, tooBig: 1009, tryAgain: 1013 } as const

/** What a peer closes with that is not coming back: browsers say `goingAway` for a page that did not close by itself. */
const GOODBYES: readonly number[] = [CLOSE.normal, CLOSE.goingAway]

/** Event of a WebSocket whose peer was admitted. */
export const ADMITTED = 'nestri-admitted'

export interface MessageSocketOptions<S extends GenericSchema> {
  schema: S
  /** Interval of pings, and the silence after which the socket is dropped, in ms. */
  pingMs: number
  silenceMs: number
  /** Messages that the peer may send once it is admitted, if more than others may. */
  admittedRate?: { perSecond: number; burst: number }
  log: Logger
  onMessage: (message: InferOutput<S>) => void
  /** Without it, a binary message is refused. */
  onBinary?: (bytes: Buffer) => void
  /** Called once, whatever ended the socket. `reason` says what in words, `end` whether the peer said goodbye. */
  onClosed: (reason: string, end: 'closed' | 'lost') => void
  /** Called for each refusal that is sent. */
  onRefused: (error: NestriError) => void
}

/** What any of our sockets may say. */
interface Message {
  type: string
}

export class MessageSocket<S extends GenericSchema, Out extends Message> {
  readonly #socket: WebSocket
  readonly #options: MessageSocketOptions<S>
  readonly #timers: NodeJS.Timeout[] = []
  #bucket: TokenBucket = fullBucket(RATE, performance.now())
  #binaryBucket: TokenBucket = fullBucket(BINARY_RATE, performance.now())
  #maxBufferedBytes: number = MAX_BUFFERED_BYTES
  #heardAtMs: number = performance.now()
  #reason = 'the connection was closed'
  #closed = false
  #greeted = false

  constructor(socket: WebSocket, options: MessageSocketOptions<S>) {
    this.#socket = socket
    this.#options = options
    socket.on('message', (data, isBinary) => this.#guard(() => this.#onMessage(data, isBinary)))
    socket.on('pong', () => {
      this.#heardAtMs = performance.now()
    })
    socket.on('error', (error) => {
      this.#reason = error.message
      if ('code' in error && error.code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') {
        options.onRefused(new NestriError('ERR_MESSAGE_SIZE', { size: 'too many', limit: MAX_MESSAGE_BYTES }))
      }
    })
    socket.on('close', (code) => this.#guard(() => this.#onClose(GOODBYES.includes(code) ? 'closed' : 'lost')))
    this.#timers.push(setInterval(() => this.#beat(), Math.min(options.pingMs, options.silenceMs / 4)))
    this.#timers.push(setTimeout(() => this.#onHelloTimeout(), HELLO_TIMEOUT_MS))
  }

  get closed(): boolean {
    return this.#closed
  }

  /** The peer has shown who it is; until then it may not stay, whatever else it says. */
  admit(): void {
    this.#greeted = true
    this.#socket.emit(ADMITTED)
  }

  /** Sends a message. A peer that does not read is dropped: what is buffered for it would only grow. */
  send(message: Out): void {
    this.#write(JSON.stringify(message))
  }

  sendBinary(bytes: Uint8Array): void {
    this.#maxBufferedBytes = MAX_BUFFERED_MEDIA_BYTES
    this.#write(bytes)
  }

  /** Tells a refusal. A final one ends the socket. */
  refuse(error: NestriError, { final, closeCode }: { final: boolean; closeCode?: number }): void {
    if (this.#closed) return
    this.#options.onRefused(error)
    const { code, message, hint } = error
    this.send({ type: 'error', code, message, hint, final } as unknown as Out)
    if (final || closeCode !== undefined) this.close(closeCode ?? CLOSE.refused, code, message)
  }

  /** Closes in order; the peer has a second to answer before the connection is cut. `words` say why to those who stay. */
  close(code: number, reason: string, message: string = reason): void {
    if (this.#closed) return
    this.#reason = message
    this.#socket.close(code, reason.slice(0, 100))
    const cut = setTimeout(() => this.#socket.terminate(), 1_000)
    cut.unref()
    this.#onClose()
  }

  /** Cuts the connection. */
  drop(reason: string): void {
    if (this.#closed) return
    this.#reason = reason
    this.#socket.terminate()
    this.#onClose()
  }

  #write(data: string | Uint8Array): void {
    if (this.#closed || this.#socket.readyState !== this.#socket.OPEN) return
    if (this.#socket.bufferedAmount > this.#maxBufferedBytes) this.drop('the peer is not reading: send buffer is full')
    else this.#socket.send(data)
  }

  #onMessage(data: RawData, isBinary: boolean): void {
    if (this.#closed) return
    this.#heardAtMs = performance.now()
    const { onBinary } = this.#options
    if (isBinary && onBinary !== undefined && Buffer.isBuffer(data)) {
      const left = takeToken(this.#binaryBucket, BINARY_RATE, this.#heardAtMs)
      if (left === undefined) throw new NestriError('ERR_RATE', { limit: SOCKET_INPUTS_PER_SECOND })
      this.#binaryBucket = left
      return onBinary(data)
    }
    const rate = (this.#greeted ? this.#options.admittedRate : undefined) ?? RATE
    const bucket = takeToken(this.#bucket, rate, this.#heardAtMs)
    if (bucket === undefined) throw new NestriError('ERR_RATE', { limit: rate.perSecond })
    this.#bucket = bucket
    if (isBinary || !Buffer.isBuffer(data)) throw new NestriError('ERR_MESSAGE_FORMAT', { detail: 'it is not text' })
    if (data.length > MAX_MESSAGE_BYTES) {
      throw new NestriError('ERR_MESSAGE_SIZE', { size: data.length, limit: MAX_MESSAGE_BYTES })
    }
    const message = parseMessage(this.#options.schema, data.toString('utf8'))
    this.#options.onMessage(message)
  }

  #onHelloTimeout(): void {
    if (this.#greeted) return
    // A phone that wakes under load may be this slow once, so it should dial again.
    const error = new NestriError('ERR_HELLO_TIMEOUT', { seconds: HELLO_TIMEOUT_MS / 1_000 })
    this.refuse(error, { final: false, closeCode: CLOSE.tryAgain })
  }

  #beat(): void {
    if (this.#closed) return
    if (performance.now() - this.#heardAtMs > this.#options.silenceMs) {
      this.drop('heartbeat timed out')
      return
    }
    if (this.#socket.readyState === this.#socket.OPEN) this.#socket.ping()
  }

  #onClose(end: 'closed' | 'lost' = 'lost'): void {
    if (this.#closed) return
    this.#closed = true
    for (const timer of this.#timers) clearTimeout(timer)
    this.#options.onClosed(this.#reason, end)
  }

  /** Whatever a handler throws ends at this peer, never at the relay. */
  #guard(handle: () => void): void {
    try {
      handle()
    } catch (error) {
      if (error instanceof NestriError) {
        this.refuse(error, { final: true })
        return
      }
      this.#options.log.error({ err: error }, 'message could not be handled')
      this.refuse(new NestriError('ERR_INTERNAL'), { final: true })
    }
  }
}
