// SPDX-License-Identifier: Apache-2.0
// A listen-only libp2p transport without a socket of its own. The relay's shared TCP port passes it the connections
// that it recognises as libp2p.

import type { Duplex } from 'node:stream'
import { serviceCapabilities, transportSymbol, TypedEventEmitter } from '@libp2p/interface'
import type { AbortOptions, ComponentLogger, Listener, ListenerEvents, Logger, Transport } from '@libp2p/interface'
import type { CreateListenerOptions } from '@libp2p/interface'
import { AbstractMultiaddrConnection, ipPortToMultiaddr } from '@libp2p/utils'
import type { SendResult } from '@libp2p/utils'
import { multiaddr } from '@multiformats/multiaddr'
import type { Multiaddr } from '@multiformats/multiaddr'

/** Where a connection comes from. */
export interface Origin {
  address: string
  port: number
  /** Whether the bytes travel in the messages of a WebSocket. */
  webSocket: boolean
}

/** The address that libp2p is told to listen on: no other transport knows the kind. */
export const LISTEN_ADDRESS = '/memory/door'

/** How long the last words to a connection that was refused may take, in ms. */
const CLOSE_TIMEOUT_MS = 1_000

export class PortTransport {
  #listener: PortListener | undefined

  /** Takes a connection over. One that comes while libp2p does not listen is ended. */
  accept(stream: Duplex, from: Origin): void {
    if (this.#listener === undefined) stream.destroy()
    else this.#listener.accept(stream, from)
  }

  /** Makes libp2p tell its peers our addresses again. */
  announce(): void {
    this.#listener?.safeDispatchEvent('listening')
  }

  /** The transport to give to libp2p. */
  transport(): (components: { logger: ComponentLogger }) => Transport {
    return ({ logger }) => ({
      [transportSymbol]: true,
      [Symbol.toStringTag]: '@nestri/door',
      [serviceCapabilities]: ['@libp2p/transport'],
      dial: async () => await Promise.reject(new Error('this transport cannot dial')),
      dialFilter: () => [],
      listenFilter: (addresses) => addresses.filter((address) => address.equals(multiaddr(LISTEN_ADDRESS))),
      createListener: (options) => {
        this.#listener = new PortListener(options, logger.forComponent('nestri:door'))
        return this.#listener
      },
    })
  }
}

class PortListener extends TypedEventEmitter<ListenerEvents> implements Listener {
  readonly #upgrader: CreateListenerOptions['upgrader']
  readonly #log: Logger
  readonly #closing = new AbortController()
  readonly #streams = new Set<Duplex>()

  constructor({ upgrader }: CreateListenerOptions, log: Logger) {
    super()
    this.#upgrader = upgrader
    this.#log = log
  }

  accept(stream: Duplex, from: Origin): void {
    stream.on('error', () => stream.destroy())
    // A connection that is gone already has no address any more.
    if (this.#closing.signal.aborted || stream.destroyed || from.address === '') {
      stream.destroy()
      return
    }
    this.#streams.add(stream)
    stream.once('close', () => this.#streams.delete(stream))
    const address = from.address.replace(/^::ffff:(?=\d+\.)/, '')
    const connection = new StreamConnection(stream, { ...from, address }, this.#log)
    this.#upgrader.upgradeInbound(connection, { signal: this.#closing.signal }).catch((error: unknown) => {
      // A refusal may still be on its way to the other end: cutting the connection would take it back.
      const reason = error instanceof Error ? error : new Error(String(error))
      connection
        .close({ signal: AbortSignal.timeout(CLOSE_TIMEOUT_MS) })
        .catch(() => undefined)
        .finally(() => connection.abort(reason))
    })
  }

  async listen(): Promise<void> {
    this.safeDispatchEvent('listening')
  }

  /** None of its own: what is announced is known to the relay alone. */
  getAddrs(): Multiaddr[] {
    return []
  }

  updateAnnounceAddrs(): void {
    // Addresses have no parts that only a listener knows.
  }

  async close(): Promise<void> {
    this.#closing.abort()
    for (const stream of this.#streams) stream.destroy()
    this.safeDispatchEvent('close')
  }
}

/** A stream of Node as libp2p wants its connections. */
class StreamConnection extends AbstractMultiaddrConnection {
  readonly #stream: Duplex

  constructor(stream: Duplex, { address, port, webSocket }: Origin, log: Logger) {
    const remote = ipPortToMultiaddr(address, port)
    super({ remoteAddr: webSocket ? remote.encapsulate('/ws') : remote, direction: 'inbound', log })
    this.#stream = stream
    stream.on('data', (chunk: Buffer) => this.onData(chunk))
    stream.on('drain', () => this.safeDispatchEvent('drain'))
    stream.once('end', () => this.onTransportClosed())
    stream.once('error', (error) => this.abort(error))
    stream.once('close', () => this.onTransportClosed())
  }

  sendData(data: Iterable<Uint8Array>): SendResult {
    let sentBytes = 0
    let canSendMore = true
    for (const part of data) {
      sentBytes += part.byteLength
      canSendMore = this.#stream.write(part)
      if (!canSendMore) break
    }
    return { sentBytes, canSendMore }
  }

  async sendClose({ signal }: AbortOptions = {}): Promise<void> {
    if (this.#stream.destroyed) return
    await new Promise<void>((resolve) => {
      this.#stream.once('close', resolve)
      signal?.addEventListener('abort', () => resolve(), { once: true })
      this.#stream.end(() => this.#stream.destroy())
    })
  }

  sendReset(): void {
    this.#stream.destroy()
  }

  sendPause(): void {
    this.#stream.pause()
  }

  sendResume(): void {
    this.#stream.resume()
  }
}
