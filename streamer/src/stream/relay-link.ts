// SPDX-License-Identifier: Apache-2.0
// The WebSocket to the relay: announces the room, exchanges heartbeats and reconnects. It handles no media. TLS uses
// Node's trust store, so NODE_EXTRA_CA_CERTS can name a relay's self-signed certificate.

import {
  HELLO_TIMEOUT_MS,
  MAX_BUFFERED_BYTES,
  MAX_MESSAGE_BYTES,
  NestriError,
  parseMessage,
  relayToRunner,
  RUNNER_HEARTBEAT_MS,
  RUNNER_SILENCE_MS,
} from '@nestri/protocol'
import type { RelayToRunner, RunnerMessage } from '@nestri/protocol'
import { backoffMs, messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { IncomingMessage } from 'node:http'
import { WebSocket } from 'ws'
import { isFinalCode } from './session.ts'

export interface RelayLinkOptions {
  /** Address of the relay, e.g. `ws://relay:8088`. Relays that it names stand in for it when it is lost. */
  relayUrl: string
  /** Address that leads to any relay of the mesh, tried when all others are lost; empty = none. */
  fallbackUrl?: string
  /** The first message of each connection. */
  announce: () => RunnerMessage
  log: Logger
  onAdmitted: () => void
  onMessage: (message: RelayToRunner) => void
  /** An admitted connection, or the attempt to make one, ended. Another attempt follows. */
  onLost: (reason: string) => void
}

/** One socket, from the dial to its end. */
interface Dialled {
  url: string
  socket: WebSocket
  admitted: boolean
  lastMessageAtMs: number
  refusal: string | undefined
  beat: NodeJS.Timeout | undefined
}

/** Waits between rounds over all known relays: the first one comes at once, because a relay that restarts is back soon. */
const BACKOFF = { baseMs: 250, maxMs: 5_000 }
/** How long a relay that sent us away may take to let go of the room. */
const LEAVE_MS = 1_500
/** Bytes of a refusal that are read. */
const MAX_REFUSAL_BYTES = 4_096

export class RelayLink {
  readonly #options: RelayLinkOptions
  /** Relays that may have the room, the one that had it last first. */
  #urls: readonly string[]
  #current: Dialled | undefined
  /** A relay that we were sent to: it replaces the current one when it has admitted us. */
  #next: Dialled | undefined
  #failures = 0
  #closed = false
  #retry: NodeJS.Timeout | undefined

  constructor(options: RelayLinkOptions) {
    this.#options = options
    this.#urls = this.#withFallback([options.relayUrl.replace(/\/+$/, '')])
  }

  /** Starts the first attempt. */
  open(): void {
    this.#current = this.#dial(this.#urls[0] ?? '')
  }

  /** Sends a message over an admitted connection. False = there is none, or it is too slow to take more. */
  send(message: RunnerMessage): boolean {
    const { socket, admitted } = this.#current ?? {}
    if (admitted !== true || socket?.readyState !== WebSocket.OPEN) return false
    if (socket.bufferedAmount > MAX_BUFFERED_BYTES) {
      socket.terminate()
      return false
    }
    socket.send(JSON.stringify(message))
    return true
  }

  /** Ends it for good; what was sent before still goes out. */
  close(): void {
    this.#closed = true
    clearTimeout(this.#retry)
    for (const dialled of [this.#current, this.#next]) {
      clearInterval(dialled?.beat)
      dialled?.socket.close(1000)
    }
  }

  #withFallback(urls: readonly string[]): readonly string[] {
    const { fallbackUrl = '' } = this.#options
    return fallbackUrl === '' ? urls : [...new Set([...urls, fallbackUrl.replace(/\/+$/, '')])]
  }

  #dial(url: string): Dialled {
    const { log } = this.#options
    const socket = new WebSocket(`${url}/runner`, {
      maxPayload: MAX_MESSAGE_BYTES,
      handshakeTimeout: HELLO_TIMEOUT_MS,
      perMessageDeflate: false,
    })
    const dialled: Dialled = { url, socket, admitted: false, lastMessageAtMs: 0, refusal: undefined, beat: undefined }
    let reason = 'the connection was closed'
    socket.on('open', () => {
      dialled.lastMessageAtMs = performance.now()
      dialled.beat = setInterval(() => this.#onBeat(dialled), RUNNER_HEARTBEAT_MS)
      socket.send(JSON.stringify(this.#options.announce()))
    })
    socket.on('message', (data, isBinary) => this.#onData(dialled, isBinary ? undefined : (data as Buffer).toString()))
    socket.on('unexpected-response', (request, response) => {
      this.#onRefused(dialled, response, (text) => {
        reason = text
        request.destroy()
        this.#onClosed(dialled, reason)
      })
    })
    socket.on('error', (error) => {
      reason = error.message === '' ? messageOf(error) : error.message
      log.debug({ err: error, url }, 'relay connection failed')
    })
    socket.on('close', (code) =>
      this.#onClosed(dialled, dialled.refusal ?? (code === 1006 ? reason : `${reason} (${code})`)),
    )
    return dialled
  }

  #onData(dialled: Dialled, text: string | undefined): void {
    dialled.lastMessageAtMs = performance.now()
    // What a relay says that we have left for another one is no longer about us.
    if (dialled !== this.#current && dialled !== this.#next) return
    let message: RelayToRunner
    try {
      if (text === undefined) throw new NestriError('ERR_MESSAGE_FORMAT', { detail: 'binary' })
      message = parseMessage(relayToRunner, text)
    } catch (error) {
      this.#options.log.warn({ err: error }, 'invalid message from the relay')
      dialled.refusal = `incompatible relay protocol: ${messageOf(error)}`
      dialled.socket.terminate()
      return
    }
    if (message.type === 'admitted') this.#onAdmitted(dialled)
    else if (message.type === 'error') dialled.refusal = `${message.message} (${message.code})`
    if (message.type === 'relays') this.#urls = this.#withFallback([dialled.url, ...message.urls])
    else if (message.type === 'migrate') this.#migrate(message.url)
    else if (dialled === this.#current && !this.#isLeaving(message)) this.#options.onMessage(message)
  }

  #onAdmitted(dialled: Dialled): void {
    dialled.admitted = true
    this.#failures = 0
    if (dialled === this.#next) {
      const { url } = dialled
      this.#options.log.info({ url }, 'another relay has admitted the room')
      // The old relay hears from the new one that the room has moved, and closes by itself; its viewers miss nothing.
      const old = this.#current
      setTimeout(() => old?.socket.close(1000), LEAVE_MS).unref()
      this.#current = dialled
      this.#next = undefined
      this.#urls = [url, ...this.#urls.filter((other) => other !== url)]
    }
    this.#options.onAdmitted()
  }

  /** Our room has been seen elsewhere already, because we are on our way there. */
  #isLeaving(message: RelayToRunner): boolean {
    return this.#next !== undefined && message.type === 'error' && message.code === 'ERR_ROOM_MOVED'
  }

  /** The relay will go: keeps it until the other one has admitted us. */
  #migrate(url: string): void {
    if (this.#closed || this.#next !== undefined || url === this.#current?.url) return
    this.#options.log.info({ url }, 'redirected to another relay')
    this.#next = this.#dial(url)
  }

  #onBeat(dialled: Dialled): void {
    if (performance.now() - dialled.lastMessageAtMs > (dialled.admitted ? RUNNER_SILENCE_MS : HELLO_TIMEOUT_MS)) {
      dialled.refusal ??= 'no response from the relay'
      dialled.socket.terminate()
      return
    }
    if (dialled.admitted) dialled.socket.send(JSON.stringify({ type: 'heartbeat' } satisfies RunnerMessage))
  }

  /** The relay (or a proxy before it) answered the upgrade with an HTTP status. */
  #onRefused(dialled: Dialled, response: IncomingMessage, done: (reason: string) => void): void {
    let body = ''
    response.setEncoding('utf8')
    response.on('data', (chunk: string) => {
      if (body.length < MAX_REFUSAL_BYTES) body += chunk
    })
    const finish = (): void => {
      const refusal = readRefusal(body)
      const isOurs = dialled === this.#current && !this.#closed
      done(refusal?.message ?? `HTTP status ${response.statusCode ?? 0}`)
      if (refusal !== undefined && isOurs) this.#options.onMessage(refusal)
    }
    response.once('end', finish)
    response.once('error', finish)
  }

  #onClosed(dialled: Dialled, reason: string): void {
    clearInterval(dialled.beat)
    if (dialled === this.#next) {
      this.#options.log.warn({ reason, url: dialled.url }, 'the other relay did not take the room')
      this.#next = undefined
    }
    if (dialled !== this.#current) return
    this.#current = undefined
    if (this.#closed) return
    if (this.#next !== undefined) {
      // It is gone before the other one has answered: that one counts from now on.
      this.#current = this.#next
      this.#next = undefined
      this.#options.onLost(reason)
      return
    }
    const round = Math.floor(this.#failures / this.#urls.length)
    const waitMs = round === 0 ? 0 : backoffMs(round - 1, BACKOFF)
    if (dialled.admitted || this.#failures === 0) this.#options.log.warn({ reason }, 'relay lost')
    const url = this.#urls[this.#failures % this.#urls.length] ?? ''
    this.#failures += 1
    this.#retry = setTimeout(() => {
      this.#current = this.#dial(url)
    }, waitMs)
    this.#options.onLost(reason)
  }
}

/** The refusal in the body of an HTTP answer, as the message that the socket would have carried. */
function readRefusal(body: string): Extract<RelayToRunner, { type: 'error' }> | undefined {
  try {
    const { code, message, hint } = JSON.parse(body) as Partial<Record<string, unknown>>
    if (typeof code !== 'string' || typeof message !== 'string') return undefined
    return { type: 'error', code, message, hint: typeof hint === 'string' ? hint : '', final: isFinalCode(code) }
  } catch {
    return undefined
  }
}
