// SPDX-License-Identifier: Apache-2.0
// Stays connected to every relay: receives its requests, and learns from its room list who is in each session.

import { EventEmitter } from 'node:events'
import type { Http2Server } from 'node:http2'
import { codecOfFormat } from '@nestri/protocol'
import type { EncoderInfo, RoomInfo, RoomList, StreamStats } from '@nestri/protocol'
import { RelayClient } from '@nestri/room'
import { backoffMs, messageOf, pause, systemClock } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { Backend, RelayAddress } from '../backend.ts'
import type { RoomReport } from '../core/facts.ts'
import type { InputCount } from '../state/input-times.ts'
import { runTunnel } from './tunnel.ts'

/** Short, because a removed viewer may be back on a restarted relay before we are. */
const RETRY = { baseMs: 100, maxMs: 1_000 }

interface Connection {
  client: RelayClient
  end: AbortController
  isOpen: boolean
  confirmTunnel?: () => Promise<void>
  /** Kept while the relay is out of reach, so that our own trouble ends nobody's session. */
  rooms: RoomInfo[]
  /** Likewise: the passes that get video there. */
  withVideo: string[]
  /** Those of them that get it over their WebSocket. */
  onSocket: string[]
  /** Whether `rooms` is up to date. */
  isWatching: boolean
}

export class Relays extends EventEmitter<{ rooms: []; open: []; failed: [error: unknown] }> implements Disposable {
  readonly #backend: Backend
  readonly #server: Http2Server
  readonly #log: Logger
  readonly #connections = new Map<string, Connection>()

  constructor(backend: Backend, server: Http2Server, log: Logger) {
    super()
    this.#backend = backend
    this.#server = server
    this.#log = log
  }

  get openCount(): number {
    return [...this.#connections.values()].filter(({ isOpen }) => isOpen).length
  }

  /** The ids in the passes of all viewers, with their session's room. */
  get passes(): { room: string; id: string }[] {
    const { roomPrefix } = this.#backend
    return [...this.#connections.values()].flatMap(({ rooms }) =>
      rooms.flatMap(({ room, passes = [] }) => passes.map((id) => ({ room: room.slice(roomPrefix.length), id }))),
    )
  }

  /** The ids in the passes that get video. Undefined while no relay reports. */
  get passesWithVideo(): string[] | undefined {
    const all = [...this.#connections.values()]
    return all.some(({ isWatching }) => isWatching) ? all.flatMap(({ withVideo }) => withVideo) : undefined
  }

  /** Those of `passesWithVideo` that get it over their WebSocket. */
  get passesOnSocket(): string[] {
    return [...this.#connections.values()].flatMap(({ onSocket }) => onSocket)
  }

  /** The input messages that each room's runner has counted. Rooms without current stats are left out. */
  get inputCounts(): InputCount[] {
    return this.#currentStats().map(({ room, stats }) => ({ room, count: stats.inputEvents + stats.inputRejected }))
  }

  /** Whether each room's game is paused. Rooms without current stats are left out. */
  get pauses(): Map<string, boolean> {
    return new Map(this.#currentStats().map(({ room, stats }) => [room, stats.game?.paused === true]))
  }

  /** The encoder of each session's room whose runner has reported one. */
  get encoders(): { room: string; encoder: EncoderInfo }[] {
    const { roomPrefix } = this.#backend
    return [...this.#connections.values()]
      .flatMap(({ rooms }) => rooms)
      .flatMap(({ room, encoder }) => (encoder === null ? [] : { room: room.slice(roomPrefix.length), encoder }))
  }

  /** The players and the codecs of each room that has a runner. */
  get reports(): Map<string, RoomReport> {
    const reports = new Map<string, RoomReport>()
    for (const { room, seats, encoder, formats } of [...this.#connections.values()].flatMap(({ rooms }) => rooms)) {
      if (encoder === null || seats.length === 0) continue
      const players = new Map(seats.map(({ holder, player }) => [holder ?? '', player]))
      const name = room.slice(this.#backend.roomPrefix.length)
      // In a mesh, only the room's own relay lists its formats.
      const codecs = formats?.map(({ format }) => codecOfFormat(format).codec) ?? reports.get(name)?.otherCodecs
      const otherCodecs = [...new Set(codecs)].filter((codec) => codec !== encoder.codec)
      reports.set(name, { players, codec: encoder.codec, otherCodecs })
    }
    return reports
  }

  /** Connects to new relays, and lets go of the others. */
  follow(relays: readonly RelayAddress[]): void {
    const wanted = new Map(relays.map((relay) => [`${relay.host} ${relay.port}`, relay]))
    for (const [key, { end }] of this.#connections) if (!wanted.has(key) && this.#connections.delete(key)) end.abort()
    for (const [key, relay] of wanted) if (!this.#connections.has(key)) this.#connections.set(key, this.#connect(relay))
  }

  /** A failure needs no retry here: the viewer stays in the room list, and is removed again. */
  removePass(room: string, id: string): void {
    const path = `/api/rooms/${this.#backend.roomPrefix}${room}/passes/${id}`
    const remove = async ({ client, end, confirmTunnel }: Connection): Promise<void> => {
      // A portal that was replaced does not know whom its successor has admitted.
      if (this.#backend.isLeader?.() === false) await confirmTunnel?.()
      await client.send('DELETE', path, end)
    }
    for (const connection of this.#connections.values()) {
      if (connection.isOpen)
        remove(connection).catch((error: unknown) => this.#log.info({ err: error, room }, 'pass not removed'))
    }
  }

  [Symbol.dispose](): void {
    this.follow([])
  }

  #currentStats(): { room: string; stats: StreamStats }[] {
    const { roomPrefix } = this.#backend
    return [...this.#connections.values()]
      .flatMap(({ rooms, isWatching }) => (isWatching ? rooms : []))
      .flatMap(({ room, stats }) => (stats === null ? [] : { room: room.slice(roomPrefix.length), stats }))
  }

  #connect(relay: RelayAddress): Connection {
    const client = new RelayClient({ ...relay, sign: this.#backend.sign, clock: systemClock })
    const end = new AbortController()
    const connection: Connection = {
      client,
      end,
      isOpen: false,
      rooms: [],
      withVideo: [],
      onSocket: [],
      isWatching: false,
    }
    const { signal } = end
    const onOpen = (confirm: () => Promise<void>): void => {
      connection.confirmTunnel = confirm
      connection.isOpen = true
      this.#log.info({ relay: relay.name }, 'relay connected')
      this.emit('open')
    }
    const onRooms = ({ rooms, passesWithVideo, passesOnSocket = [] }: RoomList): void => {
      connection.rooms = rooms
      // A relay of 0.4.0 says only who is in a room.
      connection.withVideo = passesWithVideo ?? rooms.flatMap(({ passes = [] }) => passes)
      connection.onSocket = passesOnSocket
      connection.isWatching = true
      this.emit('rooms')
    }
    const onStale = (): void => void (connection.isWatching = false)
    void this.#repeat(
      relay,
      signal,
      async () => await client.watchRooms({ signal, onRooms, onInvalid: onStale }).finally(onStale),
    )
    void this.#repeat(relay, signal, async () => {
      try {
        const token = await client.token()
        // A relay uses the newest tunnel, so this one would displace the leader's.
        if (this.#backend.isLeader?.() === false) throw new Error('this portal does not hold the Lease')
        await runTunnel(relay, { token, server: this.#server, signal, onOpen })
      } catch (error) {
        this.emit('failed', error)
        throw error
      } finally {
        connection.isOpen = false
      }
    })
    return connection
  }

  async #repeat({ name }: RelayAddress, signal: AbortSignal, run: () => Promise<void>): Promise<void> {
    let last = ''
    for (let attempt = 0; !signal.aborted; attempt++) {
      const reason = await run().then(() => 'closed', messageOf)
      if (reason !== last && !signal.aborted) {
        this.#log.info({ relay: name, reason }, 'relay connection ended')
        attempt = 0
      }
      last = reason
      await pause(backoffMs(attempt, RETRY), signal)
    }
  }
}
