// SPDX-License-Identifier: Apache-2.0
// The mesh interface for the rest of the relay: peers by id, JSON message streams, and gossip. These types hide libp2p,
// so everything else can be tested without a network.

/** Another relay's end of a stream, or ours. Messages are JSON objects, ordered and reliable; who sends them is proven. */
export interface MeshStream {
  /** Peer id of the relay at the other end. */
  readonly peer: string
  /**
   * IP address of the other end, as the connection has it; undefined where the connection runs over a third relay. Media
   * goes to this address and to no address that a message names.
   */
  readonly remoteAddress: string | undefined
  /** Sends a message; one that cannot go out any more is dropped, and a peer that does not read is closed. */
  send: (message: object) => void
  /** Calls `handler` with every message that arrives, parsed JSON that nobody has checked yet. Set once, at once. */
  onMessage: (handler: (message: unknown) => void) => void
  /** Calls `handler` once when the stream has ended for whatever reason, also by our own `close`; at once where it has. */
  onClosed: (handler: (reason: string) => void) => void
  /** Ends the stream. May be called twice. */
  close: (reason?: string) => void
}

/** What a topic does with what others publish. Neither function may throw out of the mesh: what they throw is logged. */
export interface TopicHandler {
  /** Whether the payload is worth passing on to other relays; refused payloads count against their sender. */
  accepts: (from: string, data: Uint8Array) => boolean
  /** Takes an accepted payload. `from` signed it and is a member of the mesh. */
  onMessage: (from: string, data: Uint8Array) => void
}

/** What went over gossip since the start. */
export interface GossipCounts {
  sent: number
  received: number
  /** Messages that were not for us now, too many, too large or no messages at all. */
  refused: number
}

/** The mesh in numbers. */
export interface MeshStats {
  /** Members that are connected. */
  members: number
  /** Members that gossip reaches directly. */
  gossipPeers: number
  gossip: ReadonlyMap<string, Readonly<GossipCounts>>
}

/** This relay's place in the mesh. */
export interface MeshHost extends AsyncDisposable {
  /** Peer id of this relay: the same over restarts. */
  readonly id: string
  /** Members of the mesh that are connected right now: relays that have proven that they belong to it. */
  readonly peers: readonly string[]
  /** Calls `handler` when a member connects (true) or its last connection is gone (false). Returns the undo. */
  onPeer: (handler: (peer: string, connected: boolean) => void) => () => void
  /**
   * Opens a stream to a member; connects first where there is no connection.
   * @throws {NestriError} ERR_MESH_PEER when it cannot be reached or does not speak the protocol
   */
  open: (peer: string, protocol: string, signal: AbortSignal) => Promise<MeshStream>
  /** Calls `handler` with every stream that a member opens for `protocol`. Once for each protocol. */
  serve: (protocol: string, handler: (stream: MeshStream) => void) => void
  /** Publishes to all members. What is larger than 64 KiB is refused and logged; it never throws. */
  publish: (topic: string, data: Uint8Array) => void
  /** Takes part in a topic. Once for each topic. */
  subscribe: (topic: string, handler: TopicHandler) => void
}
