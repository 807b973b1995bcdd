// SPDX-License-Identifier: Apache-2.0
// The mesh host: starts libp2p, discovers other relays and keeps them connected. Only members get a connection, and
// errors caused by their input are handled here.

import type { Duplex } from 'node:stream'
import type { Connection, PeerId, Stream } from '@libp2p/interface'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { MESH_PROTOCOLS, NestriError } from '@nestri/protocol'
import { messageOf, withDeadline } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { nameToLookUp, peerOf, tcpAddress, toMultiaddr, withAddress, withPeer } from './addresses.ts'
import type { MeshStats, MeshHost, MeshStream, TopicHandler } from './contract.ts'
import { systemLookUp, watchDns } from '../exposure/dns-watch.ts'
import type { LookUp } from '../exposure/dns-watch.ts'
import { PortTransport } from './port-transport.ts'
import type { Origin } from './port-transport.ts'
import { Finder } from './finder.ts'
import { Gossip } from './gossip.ts'
import { HolePunch } from './hole-punch.ts'
import { openIdentity } from './identity.ts'
import { PeerExchange } from './peer-exchange.ts'
import { JsonStream } from './json-stream.ts'
import { KnownPeers } from './known-peers.ts'
import type { Membership } from './membership.ts'
import { makeNode } from './node.ts'
import type { Node } from './node.ts'
import { forgetUnknownPeers } from './unknown-peers.ts'

export interface MeshHostOptions {
  /** Folder for identity.key and peerstore.json. */
  persistDir: string
  /** Makes a new identity even where there is one. */
  regenIdentity: boolean
  /** Multiaddrs that other relays are told, best first; asked again and again, so that it may change. */
  announce: () => readonly string[]
  membership: Membership
  /** Other relays, as HOST:PORT or multiaddr. */
  peers: readonly string[]
  /** HOST:PORT whose addresses are relays; empty = none. */
  dns: string
  /** Whether relays of the same network are looked for by multicast DNS. */
  mdns: boolean
  /** Peer ids that may join; empty = all members. */
  allow: readonly string[]
  log: Logger
  /** Looks names up; the system's resolver when absent. */
  lookUp?: LookUp
}

/** A host whose connections come from the relay's one port. */
export interface OpenMeshHost extends MeshHost {
  /** Takes over a connection that speaks libp2p. */
  accept: (stream: Duplex, from: Origin) => void
  stats: () => MeshStats
}

const STREAMS = { maxInboundStreams: 512, maxOutboundStreams: 512, runOnLimitedConnection: true }
/** How often changed addresses are announced and lost gossip is looked for, in ms. */
const MAINTAIN_MS = 5_000
/** The same refusal is logged once in so many ms. */
const REFUSAL_MS = 60_000
const MAX_REFUSALS = 64
/** libp2p tells every connection that we end; a relay that is gone answers to nobody. */
const STOP_MS = 700

/**
 * Opens this relay's place in the mesh and begins to look for the others.
 * @throws {NestriError} ERR_IDENTITY when the file with the identity is broken
 */
export async function openMeshHost(options: MeshHostOptions): Promise<OpenMeshHost> {
  const { persistDir, regenIdentity, log } = options
  const privateKey = await openIdentity(persistDir, regenIdentity, log)
  const self = peerIdFromPrivateKey(privateKey).toString()
  const known = await KnownPeers.open(persistDir, log)
  const portTransport = new PortTransport()
  const node = await makeNode({
    privateKey,
    self,
    portTransport,
    announce: options.announce,
    mdns: options.mdns && options.dns === '',
    allow: options.allow,
    membership: {
      membership: options.membership,
      onRefused: (error) => host.onRefused(error),
    },
  })
  await using stack = new AsyncDisposableStack()
  const host: Host = stack.use(new Host({ node, self, known, portTransport, options }))
  await host.start()
  stack.move()
  return host
}

interface HostParts {
  node: Node
  self: string
  known: KnownPeers
  portTransport: PortTransport
  options: MeshHostOptions
}

class Host implements OpenMeshHost {
  readonly id: string
  readonly #node: Node
  readonly #known: KnownPeers
  readonly #portTransport: PortTransport
  readonly #options: MeshHostOptions
  readonly #log: Logger
  readonly #gossip: Gossip
  readonly #finder: Finder
  readonly #peerExchange: PeerExchange
  readonly #punch: HolePunch
  readonly #members = new Set<string>()
  readonly #watchers = new Set<(peer: string, connected: boolean) => void>()
  /** Refusals by their words, with the moment when each was logged. */
  readonly #refusals = new Map<string, number>()
  readonly #stack = new AsyncDisposableStack()
  #announced = ''

  constructor({ node, self, known, portTransport, options }: HostParts) {
    this.id = self
    this.#node = node
    this.#known = known
    this.#portTransport = portTransport
    this.#options = options
    this.#log = options.log
    this.#gossip = new Gossip(node.services.gossip, (peer) => this.#members.has(peer), options.log)
    this.#finder = new Finder({
      self,
      dial: async (addresses, signal) => await this.#dial(addresses, signal),
      isThere: (peer) => peer === self || this.#isDirect(peer),
      isRefusal: (error) => errorsIn(error).some(({ message }) => this.#refusals.has(message)),
      log: options.log,
    })
    this.#peerExchange = new PeerExchange({
      host: this,
      members: () => this.#membersWithAddresses(),
      onPeerList: (addresses, by) => this.#onPeerList(addresses, by),
      log: options.log,
    })
    this.#punch = new HolePunch({ node, host: this, log: options.log })
  }

  /** Starts libp2p and the search for others. */
  async start(): Promise<void> {
    const { peers, dns, log, lookUp = systemLookUp } = this.#options
    this.#stack.use(this.#known)
    this.#stack.defer(async () => {
      await withDeadline(Promise.resolve(this.#node.stop()), STOP_MS, 'leaving the mesh').catch((error: unknown) => {
        log.debug({ reason: messageOf(error) }, 'mesh shutdown did not finish cleanly')
      })
    })
    this.#listen()
    await this.#node.start()
    const tending = setInterval(() => this.#maintain(), MAINTAIN_MS)
    this.#stack.defer(() => clearInterval(tending))
    this.#stack.use(forgetUnknownPeers(this.#node, log))
    this.#stack.use(this.#finder)
    this.#stack.use(this.#peerExchange)
    this.#stack.use(this.#punch)
    this.serve(MESH_PROTOCOLS.relays, (stream) => this.#peerExchange.listen(stream))
    this.serve(MESH_PROTOCOLS.meeting, (stream) => this.#punch.listen(stream))
    for (const { id, addresses } of this.#known.all) this.#wantKnown(id, addresses)
    for (const endpoint of peers) this.#finder.want(`setting ${endpoint}`, [toMultiaddr(endpoint)], 'configured')
    if (dns === '') return
    const at = dns.lastIndexOf(':')
    const port = Number(dns.slice(at + 1))
    const onChange = (address: string, there: boolean): void => {
      if (there) this.#finder.want(`dns ${address}`, [tcpAddress(address, port)], 'configured')
      else this.#finder.forget(`dns ${address}`)
    }
    this.#stack.use(watchDns({ name: dns.slice(0, at), lookUp, onChange, log }))
  }

  get peers(): readonly string[] {
    return [...this.#members]
  }

  stats(): MeshStats {
    return { members: this.#members.size, gossipPeers: this.#gossip.peerCount, gossip: this.#gossip.counts }
  }

  accept(stream: Duplex, from: Origin): void {
    this.#portTransport.accept(stream, from)
  }

  onPeer(handler: (peer: string, connected: boolean) => void): () => void {
    this.#watchers.add(handler)
    return () => void this.#watchers.delete(handler)
  }

  async open(peer: string, protocol: string, signal: AbortSignal): Promise<MeshStream> {
    try {
      if (!this.#members.has(peer)) await this.#dial(this.#finder.addressesOf(peer), signal)
      const [connection] = this.#node
        .getConnections(peerIdFromString(peer))
        .sort((a, b) => Number(b.direct) - Number(a.direct))
      if (connection === undefined) throw new Error('there is no connection to it')
      const stream = await connection.newStream(protocol, { ...STREAMS, signal })
      return new JsonStream(stream, connection, this.#log)
    } catch (error) {
      throw new NestriError('ERR_MESH_PEER', { peer, detail: messageOf(error) }, { cause: error })
    }
  }

  serve(protocol: string, handler: (stream: MeshStream) => void): void {
    const onStream = (stream: Stream, connection: Connection): void => {
      try {
        handler(new JsonStream(stream, connection, this.#log))
      } catch (error) {
        this.#log.error({ protocol, err: error }, 'mesh stream handler failed')
        stream.abort(new Error(messageOf(error)))
      }
    }
    this.#node.handle(protocol, onStream, STREAMS).catch((error: unknown) => {
      this.#log.error({ protocol, err: error }, 'protocol cannot be served')
    })
  }

  publish(topic: string, data: Uint8Array): void {
    this.#gossip.publish(topic, data)
  }

  subscribe(topic: string, handler: TopicHandler): void {
    this.#gossip.subscribe(topic, handler)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  #membersWithAddresses(): string[] {
    return this.#known.all
      .filter(({ id }) => this.#members.has(id))
      .flatMap(({ id, addresses }) => [`/p2p/${id}`, ...addresses.slice(0, 3).map((address) => withPeer(address, id))])
      .sort()
  }

  /** Looks for the relays that member `by` told of, through `by` itself where they cannot be reached otherwise. */
  #onPeerList(addresses: readonly string[], by: string): void {
    for (const [peer, endpoints] of Map.groupBy(addresses.filter(isMultiaddr), peerOf)) {
      if (peer === undefined || peer === this.id || this.#isDirect(peer)) continue
      const direct = endpoints.filter((endpoint) => endpoint !== `/p2p/${peer}`)
      this.#finder.want(`told ${peer}`, [...direct, `/p2p/${by}/p2p-circuit/p2p/${peer}`], 'found')
    }
  }

  onRefused(error: NestriError): void {
    const nowMs = performance.now()
    const isNew = nowMs - (this.#refusals.get(error.message) ?? Number.NEGATIVE_INFINITY) > REFUSAL_MS
    if (!isNew) return
    for (const [message, atMs] of this.#refusals) if (nowMs - atMs > REFUSAL_MS) this.#refusals.delete(message)
    if (this.#refusals.size >= MAX_REFUSALS) return
    this.#refusals.set(error.message, nowMs)
    this.#log.warn({ code: error.code, reason: error.message, hint: error.hint }, 'relay refused')
  }

  #listen(): void {
    const node = this.#node
    node.addEventListener('peer:connect', ({ detail }) => this.#changed(detail.toString(), true))
    node.addEventListener('peer:disconnect', ({ detail }) => this.#changed(detail.toString(), false))
    node.addEventListener('connection:open', ({ detail }) => this.#onOpen(detail))
    node.addEventListener('connection:close', ({ detail }) => this.#reidentify(detail.remotePeer))
    node.addEventListener('peer:identify', ({ detail: { peerId, connection, listenAddrs } }) => {
      const isEndpoint = connection.direction === 'outbound' && connection.direct && !this.#punch.made(connection)
      const worked = isEndpoint ? [connection.remoteAddr] : []
      const peer = peerId.toString()
      const addresses = [...worked, ...listenAddrs].map((address) => withPeer(address.toString(), peer))
      this.#known.remember(peer, addresses)
      this.#finder.met(peer, addresses)
      this.#wantKnown(peer, addresses)
      this.#peerExchange.changed()
    })
    node.addEventListener('peer:discovery', ({ detail: { id, multiaddrs } }) => {
      const peer = id.toString()
      const addresses = multiaddrs.map((address) => withPeer(address.toString(), peer))
      if (peer !== this.id) this.#finder.want(`network ${peer}`, addresses, 'found')
    })
  }

  #changed(peer: string, connected: boolean): void {
    if (connected === this.#members.has(peer)) return
    if (connected) {
      this.#members.add(peer)
    } else {
      this.#members.delete(peer)
      this.#gossip.forget(peer)
      this.#finder.lost(peer)
    }
    this.#log.info({ peer, relays: this.#members.size }, connected ? 'relay joined' : 'relay left')
    for (const watcher of this.#watchers) {
      try {
        watcher(peer, connected)
      } catch (error) {
        this.#log.error({ peer, err: error }, 'mesh membership handler failed')
      }
    }
  }

  /** A connection over a third relay carries no media: one that needs none takes its place. */
  #onOpen(opened: Connection): void {
    const { direct, remotePeer } = opened
    if (!direct) return
    // The third relay is the only way to make such a connection again.
    if (!this.#punch.made(opened)) this.#finder.forget(`told ${remotePeer.toString()}`)
    for (const connection of this.#node.getConnections(remotePeer)) {
      if (!connection.direct)
        connection.close().catch(() => connection.abort(new Error('there is a direct connection')))
    }
  }

  #isDirect(peer: string): boolean {
    return this.#node.getConnections(peerIdFromString(peer)).some(({ direct }) => direct)
  }

  #wantKnown(peer: string, addresses: readonly string[]): void {
    if (addresses.length > 0)
      this.#finder.want(
        peer,
        addresses.map((address) => withPeer(address, peer)),
        'known',
      )
  }

  /** Connects to whoever is at `addresses`. */
  async #dial(addresses: readonly string[], signal: AbortSignal): Promise<string> {
    const { lookUp = systemLookUp } = this.#options
    // Over a third relay we are there already, or could be: that is no reason not to look for a direct way.
    const peer = addresses.map(peerOf).find((id) => id !== undefined)
    const isThere = peer !== undefined && this.#members.has(peer)
    const endpoints = await Promise.all(
      addresses
        .filter((address) => !isThere || !address.includes('/p2p-circuit'))
        .map(async (address) => {
          const name = nameToLookUp(address)
          // By number, so that the connection knows the address at its other end: media goes there.
          return name === undefined ? [address] : (await lookUp(name)).map((ip) => withAddress(address, ip))
        }),
    )
    try {
      const connection = await this.#node.dial(
        endpoints.flat().map((endpoint) => multiaddr(endpoint)),
        { signal, force: isThere },
      )
      return connection.remotePeer.toString()
    } catch (error) {
      if (errorsIn(error).some(({ name }) => name === 'InvalidPeerIdError')) return this.id
      throw error
    }
  }

  #maintain(): void {
    const announced = this.#options.announce().join()
    if (announced !== this.#announced) this.#portTransport.announce()
    this.#announced = announced
    this.#peerExchange.changed()
    for (const peer of this.#members) {
      if (!this.#gossip.reaches(peer)) this.#reidentify(peerIdFromString(peer))
    }
  }

  /**
   * Gossip runs over one of the connections of a relay and is not moved to another when that one ends. It is attached
   * whenever a connection is identified, so that is done again.
   */
  #reidentify(peer: PeerId): void {
    const connection = this.#node.getConnections(peer).find(({ status, limits }) => status === 'open' && !limits)
    if (connection === undefined) return
    this.#node.services.identify.identify(connection).catch((error: unknown) => {
      this.#log.debug({ peer: peer.toString(), reason: messageOf(error) }, 'identify request to relay failed')
    })
  }
}

/** An error and those that it sums up. */
function errorsIn(error: unknown): Error[] {
  if (error instanceof AggregateError) return error.errors.flatMap(errorsIn)
  return error instanceof Error ? [error] : []
}

function isMultiaddr(text: string): boolean {
  try {
    return multiaddr(text).getComponents().length > 0
  } catch {
    return false
  }
}
