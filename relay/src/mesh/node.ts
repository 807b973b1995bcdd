// SPDX-License-Identifier: Apache-2.0
// The libp2p configuration: transports, services and limits.

import { autoNATv2 } from '@libp2p/autonat-v2'
import { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { gossipsub } from '@libp2p/gossipsub'
import type { GossipSub } from '@libp2p/gossipsub'
import { defaultTopicScoreParams } from '@libp2p/gossipsub/score'
import { identify, identifyPush } from '@libp2p/identify'
import type { Identify } from '@libp2p/identify'
import type { Connection, ConnectionGater, Libp2p, PrivateKey } from '@libp2p/interface'
import { mdns } from '@libp2p/mdns'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { webSockets } from '@libp2p/websockets'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import type { Multiaddr } from '@multiformats/multiaddr'
import { MESH_RENDEZVOUS, MESH_TOPICS } from '@nestri/protocol'
import { createLibp2p } from 'libp2p'
import { withPeer } from './addresses.ts'
import { LISTEN_ADDRESS } from './port-transport.ts'
import type { PortTransport } from './port-transport.ts'
import { memberNoise } from './membership.ts'
import type { MembershipOptions } from './membership.ts'

/**
 * Largest frame of gossip, in bytes: answers to IWANT put several messages into one, and a frame that is too large costs
 * the connection its gossip. Each message is measured on its own again.
 */
const MAX_GOSSIP_FRAME_BYTES = 1024 * 1024
/** What two relays may exchange through a third one: control alone goes that way, never media. */
const RELAYED = { defaultDurationLimit: 24 * 3_600_000, defaultDataLimit: 256n * 1024n * 1024n }

const REFUSED_PAYLOADS = {
  ...defaultTopicScoreParams,
  topicWeight: 1,
  timeInMeshWeight: 0,
  firstMessageDeliveriesWeight: 0,
  meshMessageDeliveriesWeight: 0,
  meshFailurePenaltyWeight: 0,
  invalidMessageDeliveriesWeight: -1,
  invalidMessageDeliveriesDecay: 0.5,
}

/** Dials one address from a TCP port of our choice, past libp2p's queue, which drops such wishes. */
export interface Dialler {
  dial: (address: Multiaddr, options: { signal: AbortSignal; localPort: number }) => Promise<Connection>
}

export type Node = Libp2p<{ gossip: GossipSub; identify: Identify; dialler: Dialler }>

export interface NodeOptions {
  privateKey: PrivateKey
  /** Our peer id. */
  self: string
  portTransport: PortTransport
  /** Multiaddrs that others are told, without peer id. */
  announce: () => readonly string[]
  mdns: boolean
  /** Peer ids that may connect; empty = all members. */
  allow: readonly string[]
  membership: MembershipOptions
}

/** Makes libp2p, not started yet. It will listen at `door` alone. */
export async function makeNode(options: NodeOptions): Promise<Node> {
  const { privateKey, self, portTransport, announce } = options
  return await createLibp2p({
    start: false,
    privateKey,
    addresses: {
      listen: [LISTEN_ADDRESS, '/p2p-circuit'],
      // Ways through a third relay are left out: they come and go, and members tell of them by introducing each other.
      announceFilter: () => announce().map((address) => multiaddr(withPeer(address, self))),
    },
    transports: [portTransport.transport(), tcp(), webSockets(), circuitRelayTransport()],
    connectionEncrypters: [memberNoise(options.membership)],
    streamMuxers: [yamux({ maxInboundStreams: 2_048, maxOutboundStreams: 2_048 })],
    connectionGater: gaterOf(options.allow),
    connectionManager: {
      // Relays behind one ingress or NAT have one address; strangers are stopped by the handshake.
      inboundConnectionThreshold: 100,
      maxIncomingPendingConnections: 100,
      inboundUpgradeTimeout: 5_000,
      // Lost relays are dialled again by the finder.
      reconnectRetries: 0,
    },
    connectionMonitor: { pingInterval: 5_000, pingTimeout: { minTimeout: 5_000, maxTimeout: 10_000 } },
    peerDiscovery: options.mdns ? [mdns({ serviceTag: MESH_RENDEZVOUS })] : [],
    services: {
      identify: identify(),
      identifyPush: identifyPush(),
      ping: ping(),
      gossip: gossipsub(gossipOptions()),
      relay: circuitRelayServer({ reservations: { maxReservations: 64, ...RELAYED } }),
      dialler: diallerOf,
      autonat: autoNATv2(),
    },
  })
}

function diallerOf({ transportManager }: { transportManager: Dialler }): Dialler {
  return { dial: async (address, options) => await transportManager.dial(address, options) }
}

/** Everybody hears everything at once: at most some twenty relays, a few small messages a second. */
function gossipOptions(): Parameters<typeof gossipsub>[0] {
  return {
    allowedTopics: Object.values(MESH_TOPICS),
    floodPublish: true,
    doPX: false,
    fallbackToFloodsub: false,
    allowPublishToZeroTopicPeers: true,
    globalSignaturePolicy: 'StrictSign',
    maxInboundDataLength: MAX_GOSSIP_FRAME_BYTES,
    maxOutboundBufferSize: 4 * MAX_GOSSIP_FRAME_BYTES,
    // Relays behind one address are no attack here. Refused payloads alone count: ten in a second mute their sender for one.
    scoreParams: {
      IPColocationFactorWeight: 0,
      topics: Object.fromEntries(Object.values(MESH_TOPICS).map((topic) => [topic, REFUSED_PAYLOADS])),
    },
  }
}

function gaterOf(allow: readonly string[]): ConnectionGater {
  if (allow.length === 0) return {}
  const isOther = (peer: { toString: () => string }): boolean => !allow.includes(peer.toString())
  return { denyDialPeer: isOther, denyInboundEncryptedConnection: isOther, denyOutboundEncryptedConnection: isOther }
}
