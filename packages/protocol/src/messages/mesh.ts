// SPDX-License-Identifier: Apache-2.0
// What relays say to each other: names of protocols and topics, and the messages of each. Relays of two releases meet while
// a mesh is upgraded, so a message may have fields that the receiver does not know.

import * as v from 'valibot'
import { counter, measure, roomName, shortText } from './message.ts'

/** Streams between relays. The names are those of the predecessor, where it had them. */
export const MESH_PROTOCOLS = {
  /** Encryption of every connection, with the proof that both ends belong to the mesh. No stream: it comes before them. */
  member: '/nestri-relay/member/1.0.0',
  /** The members that a relay knows, told to another member. */
  relays: '/nestri-relay/relays/1.0.0',
  /** Where and when two relays dial each other that only a third one connects. */
  meeting: '/nestri-relay/meeting/1.0.0',
  /** The rooms that one relay carries, told by that relay. */
  directory: '/nestri-relay/dir-sync/1.0.0',
  /** One room of the relay that is asked, for viewers of the relay that asks. */
  room: '/nestri-relay/stream-request/1.0.0',
  /** Revocations, removed links and ended sessions, sent to every member. */
  access: '/nestri-relay/access/1.0.0',
} as const

/** Gossip. What it says is a hint: the truth about a relay's rooms is asked of that relay. */
export const MESH_TOPICS = { rooms: 'room-states', metrics: 'relay-metrics' } as const

/** Name of the mDNS service under which relays of one network find each other. */
export const MESH_RENDEZVOUS = '/nestri-relay/mdns-discovery/1.0.0'

/** Highest `seq` of a claim. Far from where numbers lose their last digit, so that somebody can always claim above it. */
export const MAX_CLAIM_SEQ: number = 2 ** 40

/** A room as its relay tells it. Who tells it is the relay that carries it, so no owner is named. */
export const directoryRoom = v.object({
  room: roomName,
  uid: shortText,
  epoch: counter,
  seq: v.pipe(counter, v.maxValue(MAX_CLAIM_SEQ)),
  /** Version of the relay's table in which this record was last changed. */
  version: v.pipe(counter, v.minValue(1)),
  /** `closed`: the relay carries it no more. Told for a while, so that nobody who missed it keeps the room. */
  state: v.picklist(['waiting', 'live', 'closed']),
  public: v.boolean(),
  players: counter,
  spectators: counter,
})
export type DirectoryRoom = v.InferOutput<typeof directoryRoom>

/** What leads from version `base` of a relay's table, or any later one, to `version`. */
const tableChange = {
  /** Start of the relay's process, as a random number: versions and beats of different lives cannot be compared. */
  life: counter,
  /** Counts the relay's gossip: what is not higher than the highest one heard is old, and no sign of life. */
  beat: counter,
  base: counter,
  version: counter,
  /** Hash of all open rooms at `version`; missing where more changes follow. */
  hash: v.optional(counter),
  rooms: v.array(directoryRoom),
}

/** Gossip on `room-states`. */
export const directoryUpdate = v.object({
  ...tableChange,
  /** The relay ends now and carries nothing any more. */
  bye: v.optional(v.boolean()),
})
export type DirectoryUpdate = v.InferOutput<typeof directoryUpdate>

/** Asks a relay for its table, from the version that we have; 0 = all of it. */
export const directoryRequest = v.object({
  life: counter,
  since: counter,
  /** Goes on reading a table from its beginning: closed rooms that were forgotten meanwhile are none of ours. */
  whole: v.boolean(),
})
export type DirectoryRequest = v.InferOutput<typeof directoryRequest>

/** Answers a request in parts. `next` says what comes after this part: another one, one that must be asked for, or none. */
export const directoryReply = v.object({ ...tableChange, next: v.picklist(['follows', 'ask', 'none']) })
export type DirectoryReply = v.InferOutput<typeof directoryReply>

const meshUrl = v.pipe(v.string(), v.maxLength(300))

/** Gossip on `relay-metrics`. */
export const meshRelayUpdate = v.object({
  life: counter,
  beat: counter,
  publicUrl: meshUrl,
  runnerUrl: meshUrl,
  draining: v.boolean(),
  packetsPerSecond: measure,
  packetBudget: measure,
})
export type MeshRelayUpdate = v.InferOutput<typeof meshRelayUpdate>
