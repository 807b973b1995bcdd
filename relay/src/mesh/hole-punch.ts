// SPDX-License-Identifier: Apache-2.0
// TCP hole punching for two relays behind NATs that are connected through a third. Both dial at the same time, each
// from the port that it announced, so each NAT accepts the other's SYN as a reply (simultaneous open, RFC 9293 §3.5).
// This works with NATs that preserve ports, as most home routers do, and media then passes too. libp2p's DCUtR has the
// same goal, but over TCP it dials from a random port and both ends act as the client.

import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import type { Connection } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { MESH_PROTOCOLS } from '@nestri/protocol'
import { backoffMs, messageOf, pause, withDeadline } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'
import { withPeer } from './addresses.ts'
import type { MeshHost, MeshStream } from './contract.ts'
import type { Origin } from './port-transport.ts'
import type { Node } from './node.ts'

/** Attempts go on as long as the connection over the third relay is all there is. */
const BACKOFF = { baseMs: 500, maxMs: 60_000 }
const EXCHANGE_TIMEOUT_MS = 5_000
/** How long one end knocks. The first SYN may be dropped; the kernel repeats it after 1 s. */
const DIAL_MS = 4_000
/** Wait between two knocks. */
const RETRY_MS = { min: 20, max: 120 }
const PORTS = { min: 20_000, max: 32_000 }
const ENDPOINT = /^\/ip[46]\/([\da-f.:]+)\/tcp\/(\d+)$/

/** Where its sender will dial from, as the others see it. */
const proposal = v.object({ place: v.pipe(v.string(), v.maxLength(64), v.regex(ENDPOINT)) })
const start = v.object({ start: v.literal(true) })

export interface HolePunchOptions {
  node: Node
  host: Pick<MeshHost, 'open'> & { accept: (socket: Socket, from: Origin) => void }
  log: Logger
}

/** One end's part of an attempt. */
interface Attempt {
  peer: string
  /** Our port. */
  port: number
  /** The other end's place. */
  endpoint: string
  /** Whether the connection counts as ours once it is there: one end has to be the client. */
  isClient: boolean
}

export class HolePunch implements Disposable {
  readonly #options: HolePunchOptions
  readonly #closing = new AbortController()
  /** Our IP address as other relays see it. */
  readonly #seenAs = new Map<string, string>()
  /** Where each relay was dialled last. */
  readonly #endpoints = new Map<string, string>()
  /** Relays that are asked again and again. */
  readonly #asked = new Set<string>()

  constructor(options: HolePunchOptions) {
    this.#options = options
    const { node } = options
    node.addEventListener('peer:identify', ({ detail: { peerId, connection, observedAddr } }) => {
      const [seen] = observedAddr?.getComponents() ?? []
      if (connection.direct && seen?.value !== undefined) {
        this.#seenAs.set(peerId.toString(), `/${seen.name}/${seen.value}`)
      }
    })
    node.addEventListener('connection:open', ({ detail: { direct, remotePeer } }) => {
      const peer = remotePeer.toString()
      // One of both asks.
      if (!direct && node.peerId.toString() < peer && !this.#asked.has(peer)) void this.#ask(peer)
    })
  }

  /** Whether a connection was made here: nobody else finds a relay at its address. */
  made({ remotePeer, remoteAddr }: Pick<Connection, 'remotePeer' | 'remoteAddr'>): boolean {
    return this.#endpoints.get(remotePeer.toString()) === remoteAddr.toString()
  }

  /** Takes part in another relay's attempt. */
  listen(stream: MeshStream): void {
    const { peer } = stream
    let attempt: Attempt | undefined
    stream.onMessage((message) => {
      if (attempt === undefined) {
        const { place: endpoint } = v.parse(proposal, message)
        const own = this.#endpoint(peer)
        attempt = { peer, port: own.port, endpoint, isClient: true }
        stream.send({ place: own.endpoint })
        return
      }
      v.parse(start, message)
      stream.close()
      this.#dial(attempt).catch((error: unknown) => this.#failed(peer, error))
    })
  }

  [Symbol.dispose](): void {
    this.#closing.abort()
  }

  /** Tries for a direct connection until there is no other any more: the mesh closes those that a better one replaces. */
  async #ask(peer: string): Promise<void> {
    const { signal } = this.#closing
    this.#asked.add(peer)
    for (let attempt = 0; ; attempt++) {
      await pause(backoffMs(attempt, BACKOFF), signal)
      if (signal.aborted || this.#relayed(peer) === undefined) break
      try {
        await this.#dial(await this.#agree(peer))
      } catch (error) {
        this.#failed(peer, error)
      }
    }
    this.#asked.delete(peer)
  }

  /** Agrees with the other end on places and on a moment, which is when this returns. */
  async #agree(peer: string): Promise<Attempt> {
    const own = this.#endpoint(peer)
    const stream = await this.#options.host.open(peer, MESH_PROTOCOLS.meeting, AbortSignal.timeout(EXCHANGE_TIMEOUT_MS))
    try {
      const answer = Promise.withResolvers<unknown>()
      stream.onMessage(answer.resolve)
      stream.onClosed((reason) => answer.reject(new Error(reason)))
      const askedAtMs = performance.now()
      stream.send({ place: own.endpoint })
      const { place: endpoint } = v.parse(
        proposal,
        await withDeadline(answer.promise, EXCHANGE_TIMEOUT_MS, 'an answer'),
      )
      const wayMs = (performance.now() - askedAtMs) / 2
      stream.send({ start: true })
      await pause(wayMs, this.#closing.signal)
      return { peer, port: own.port, endpoint, isClient: false }
    } finally {
      stream.close()
    }
  }

  /** A port of ours, and how it looks from outside if the NAT keeps its number. */
  #endpoint(peer: string): { port: number; endpoint: string } {
    const third = /\/p2p\/(\w+)\/p2p-circuit/.exec(this.#relayed(peer)?.remoteAddr.toString() ?? '')?.[1] ?? ''
    const seenAs = this.#seenAs.get(third)
    if (seenAs === undefined) throw new Error('the external address of this relay is unknown')
    const port = randomInt(PORTS.min, PORTS.max)
    return { port, endpoint: `${seenAs}/tcp/${port}` }
  }

  /** The connection to a relay that runs over a third one. */
  #relayed(peer: string): Connection | undefined {
    const all = this.#options.node.getConnections(peerIdFromString(peer))
    return all.find(({ direct, status }) => !direct && status === 'open')
  }

  async #dial({ peer, port, endpoint, isClient }: Attempt): Promise<void> {
    const { host, log, node } = this.#options
    const address = withPeer(endpoint, peer)
    this.#endpoints.set(peer, address)
    // It must not abort later: the connection would end with it.
    const late = new AbortController()
    const timer = setTimeout(() => late.abort(new Error('the peer does not answer')), DIAL_MS)
    const signal = AbortSignal.any([this.#closing.signal, late.signal])
    try {
      await untilNotRefused(signal, async () => {
        if (isClient) await node.services.dialler.dial(multiaddr(address), { localPort: port, signal })
        else {
          const [, ip = '', number] = ENDPOINT.exec(endpoint) ?? []
          const there = { address: ip, port: Number(number) }
          host.accept(await connectFrom(port, there, signal), { ...there, webSocket: false })
        }
      })
      log.info({ peer }, 'direct connection to a relay behind a NAT established')
    } finally {
      clearTimeout(timer)
    }
  }

  #failed(peer: string, error: unknown): void {
    this.#options.log.debug({ peer, reason: messageOf(error) }, 'direct connection to relay failed')
  }
}

/** Some NATs refuse instead of dropping: the SYNs have to cross on their way, sooner or later. */
async function untilNotRefused(signal: AbortSignal, dial: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      await dial()
      return
    } catch (error) {
      const isRefused = error instanceof Error && 'code' in error && error.code === 'ECONNREFUSED'
      if (!isRefused || signal.aborted) throw error
      await pause(randomInt(RETRY_MS.min, RETRY_MS.max), signal)
    }
  }
}

async function connectFrom(
  localPort: number,
  { address, port }: Pick<Origin, 'address' | 'port'>,
  signal: AbortSignal,
): Promise<Socket> {
  const socket = connect({ host: address, port, localPort, noDelay: true, keepAlive: true })
  try {
    await once(socket, 'connect', { signal })
    return socket
  } catch (error) {
    socket.destroy()
    throw error
  }
}
