// SPDX-License-Identifier: Apache-2.0
// Mesh metrics: members, gossip, the room directory, and the media pipes between relays. They are collected on each
// scrape.

import type { Counter, Gauge, Registry } from 'prom-client'
import type { MeshStats } from '../mesh/contract.ts'
import type { DirectoryStats } from '../mesh/directory/directory.ts'
import { begin, Declaration, Growth } from './declare.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import type { StreamCounters } from '../sfu/stream-counters.ts'

const SIDES = ['origin', 'edge'] as const

type PipeField = 'packets' | 'bytes' | 'packetsLost'

/** What the mesh metrics are read from. */
export type MeshSample = MeshStats & { directory: DirectoryStats }

export class MeshMetrics {
  readonly #growth = new Growth()
  readonly #members: Gauge
  readonly #gossipPeers: Gauge
  readonly #gossip: Counter<'topic' | 'fate'>
  readonly #directory: Readonly<Record<'rooms' | 'relays' | 'behind' | 'behindSeconds', Gauge>>
  readonly #edgeRooms: Gauge
  readonly #moves: Readonly<Record<'rooms' | 'seats', Counter>>
  readonly #pipes: Gauge<'side'>
  readonly #streams: Readonly<Record<PipeField, Counter<'side'>>>

  constructor(registry: Registry) {
    const declare = new Declaration(registry)
    this.#members = declare.gauge('mesh_members', 'Other relays that are connected')
    this.#gossipPeers = declare.gauge('gossip_peers', 'Other relays that exchange gossip with this one')
    this.#gossip = declare.counter('gossip_messages_total', 'Gossip by topic and fate', 'topic', 'fate')
    this.#directory = {
      rooms: declare.gauge('directory_rooms', 'Rooms of the whole mesh, as this relay knows them'),
      relays: declare.gauge('directory_relays', 'Other live relays whose rooms are known'),
      behind: declare.gauge('directory_relays_behind', 'Relays whose rooms are out of date in the copy here'),
      behindSeconds: declare.gauge(
        'directory_behind_seconds',
        "How long the copy of another relay's rooms has been out of date",
      ),
    }
    this.#edgeRooms = declare.gauge('edge_rooms', 'Rooms of other relays that are watched from this one')
    this.#moves = {
      rooms: declare.counter(
        'rooms_moved_total',
        'Rooms that moved to or from another relay while viewers here stayed connected',
      ),
      seats: declare.counter(
        'seats_moved_total',
        'Seats that viewers here kept when their room moved to or from another relay',
      ),
    }
    this.#pipes = declare.gauge(
      'pipes',
      'Open media pipes of rooms to or from other relays, by the end that is here',
      'side',
    )
    const stream = (name: string, help: string): Counter<'side'> => declare.counter(name, help, 'side')
    this.#streams = {
      packets: stream('pipe_packets_total', 'Packets sent to other relays (origin) and received from them (edge)'),
      bytes: stream('pipe_bytes_total', 'Bytes sent to other relays (origin) and received from them (edge)'),
      packetsLost: stream('pipe_packets_lost_total', 'Packets between relays that did not arrive'),
    }
    for (const counter of Object.values(this.#streams)) begin(counter, 'side', SIDES)
  }

  /** @param stats undefined where the relay stands alone */
  collect(rooms: RoomRegistry, stats: MeshSample | undefined): void {
    this.#edgeRooms.set(rooms.localRooms.length - rooms.rooms.length)
    this.#moves.rooms.inc(this.#growth.of('rooms', rooms.moves.rooms))
    this.#moves.seats.inc(this.#growth.of('seats', rooms.moves.seats))
    const pipes = rooms.media.flatMap((media) => [...media.pipes])
    for (const side of SIDES) this.#pipes.set({ side }, pipes.filter((pipe) => pipe.side === side).length)
    if (stats === undefined) return
    const { members, gossipPeers, gossip, directory } = stats
    this.#members.set(members)
    this.#gossipPeers.set(gossipPeers)
    for (const [topic, counts] of gossip) {
      for (const fate of ['sent', 'received', 'refused'] as const) {
        this.#gossip.inc({ topic, fate }, this.#growth.of(`${topic} ${fate}`, counts[fate]))
      }
    }
    this.#directory.rooms.set(directory.rooms)
    this.#directory.relays.set(directory.relays)
    this.#directory.behind.set(directory.behind)
    this.#directory.behindSeconds.set(directory.behindMs / 1_000)
  }

  /** Adds what a pipe's stream has carried since it was last asked. */
  count({ direction }: StreamCounters, grown: (field: PipeField) => number): void {
    const side = direction === 'out' ? 'origin' : 'edge'
    this.#streams.packets.inc({ side }, grown('packets'))
    this.#streams.bytes.inc({ side }, grown('bytes'))
    this.#streams.packetsLost.inc({ side }, grown('packetsLost'))
  }
}
