// SPDX-License-Identifier: Apache-2.0
// The room directory: publishes this relay's table by gossip, keeps replicas of the other tables, pulls them if gossip
// was lost, and expires relays that stop sending.

import { directoryUpdate, MESH_TOPICS, meshRelayUpdate } from '@nestri/protocol'
import type { DirectoryUpdate, MeshRelayUpdate } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import { fullBucket, takeToken } from '../../flow/token-bucket.ts'
import type { BucketRate, TokenBucket } from '../../flow/token-bucket.ts'
import type { MeshHost } from '../contract.ts'
import type { MeshDirectory, RelayRecord, RelayReport, RoomRecord } from '../directory-contract.ts'
import { BEAT_MS, BEAT_SPREAD, COALESCE_MS, COUNT_BEATS, MAX_RELAYS, UPDATE_RATE, REQUEST_RATE } from './bounds.ts'
import { changesSince } from './changes.ts'
import type { Changes } from './changes.ts'
import { encodeUpdate, topicOf } from './gossip.ts'
import { OtherRelay } from './other-relay.ts'
import { OwnRooms } from './own-rooms.ts'
import type { RoomSummary } from './own-rooms.ts'
import { partsOf, Pulls, serveTable } from './pulls.ts'
import { RoomIndex } from './room-index.ts'
import { systemTimers } from './timers.ts'
import type { Timers } from './timers.ts'

export interface DirectoryOptions {
  host: MeshHost
  log: Logger
  timers?: Timers
  /** Numbers in [0, 1). */
  random?: () => number
}

/** How large the directory is, and how far it agrees with what the others told last. */
export interface DirectoryStats {
  /** Rooms that a live relay carries. */
  rooms: number
  /** Other relays that are alive. */
  relays: number
  /** Relays whose table is not the one that we have of them. */
  behind: number
  /** For how long that has been so of the one that it has been so of for longest, in ms; 0 where it is of none. */
  behindMs: number
}

export class RoomDirectory implements MeshDirectory {
  readonly self: string
  readonly #host: MeshHost
  readonly #log: Logger
  readonly #timers: Timers
  readonly #random: () => number
  /** Tells this process from the one before. */
  readonly #life: number
  readonly #index = new RoomIndex()
  readonly #own: OwnRooms
  readonly #others = new Map<string, OtherRelay>()
  readonly #pulls: Pulls
  readonly #handlers = new Set<(room: string) => void>()
  readonly #forgetPeers: () => void
  #report: RelayReport | undefined
  /** Messages published, and those of them that time alone made. */
  #beat = 0
  #beats = 0
  /** Version of our table that everybody was told. */
  #published = 0
  #publishedAtMs = Number.NEGATIVE_INFINITY
  #cancelBeat = (): void => undefined
  #cancelUpdate: (() => void) | undefined
  #cancelWatch = (): void => undefined
  #watchAtMs = Number.POSITIVE_INFINITY
  #closed = false

  constructor({ host, log, timers = systemTimers, random = Math.random }: DirectoryOptions) {
    this.self = host.id
    this.#host = host
    this.#log = log
    this.#timers = timers
    this.#random = random
    this.#life = 1 + Math.floor(random() * 2 ** 48)
    this.#own = new OwnRooms(host.id, this.#index)
    this.#pulls = new Pulls({
      host,
      timers,
      ask: (relay) => this.#other(relay)?.firstRequest(),
      take: (relay, reply) => this.#about(relay, (other, nowMs) => other.take(reply, nowMs)),
    })
    const answer: Parameters<typeof serveTable>[2] = (request) =>
      partsOf({ life: this.#life, beat: this.#beat, table: this.#own.table }, request)
    serveTable(host, timers, answer, this.#limit(REQUEST_RATE))
    host.subscribe(
      MESH_TOPICS.rooms,
      topicOf(directoryUpdate, host.id, this.#limit(UPDATE_RATE), (from, update) => {
        if (this.#about(from, (other, nowMs) => other.hear(update, nowMs)) === true) this.#pulls.want(from)
      }),
    )
    host.subscribe(
      MESH_TOPICS.metrics,
      topicOf(meshRelayUpdate, host.id, this.#limit(UPDATE_RATE), (from, update) =>
        this.#others.get(from)?.hearReport(update),
      ),
    )
    this.#forgetPeers = host.onPeer((peer, connected) => {
      if (connected) this.#pulls.renew(peer)
    })
    for (const peer of host.peers) this.#pulls.want(peer)
    this.#cancelBeat = timers.after(random() * BEAT_MS, () => this.#onBeat())
  }

  ownerOf(room: string): RoomRecord | undefined {
    return this.#index.owner(room)
  }

  rooms(): RoomRecord[] {
    return this.#index.owners()
  }

  /** What this relay tells that it carries, also where another relay has the room by now. */
  carried(): RoomRecord[] {
    return this.#own.carried()
  }

  highestEpoch(room: string, uid: string): number {
    const claims = this.#index.claims(room).filter(({ record }) => record.uid === uid)
    return claims.reduce((highest, { record }) => Math.max(highest, record.epoch), -1)
  }

  claim(room: string, claim: { uid: string; epoch: number }): void {
    this.#applyOwnChanges(this.#own.claim(room, claim, this.#timers.monotonicMs()))
  }

  update(room: string, status: RoomSummary): void {
    this.#applyOwnChanges(this.#own.update(room, status, this.#timers.monotonicMs()))
  }

  release(room: string): void {
    this.#applyOwnChanges(this.#own.release(room, this.#timers.monotonicMs()))
  }

  onChange(handler: (room: string) => void): () => void {
    this.#handlers.add(handler)
    return () => this.#handlers.delete(handler)
  }

  relays(): RelayRecord[] {
    const live = [...this.#others.values()].filter((other) => other.live)
    return live.map(({ id, report }) => ({ ...report, relay: id }))
  }

  stats(): DirectoryStats {
    const behind = [...this.#others.values()].flatMap(({ behindSinceMs }) => behindSinceMs ?? [])
    return {
      rooms: this.rooms().length,
      relays: this.relays().length,
      behind: behind.length,
      behindMs: behind.length === 0 ? 0 : this.#timers.monotonicMs() - Math.min(...behind),
    }
  }

  report(report: RelayReport): void {
    this.#report = report
  }

  /** Says goodbye, so that the others need not wait until our rooms are nobody's. */
  [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return Promise.resolve()
    const [base, version] = [this.#published, this.#published]
    this.#publish({ base, version, rooms: [], bye: true })
    this.#closed = true
    this.#cancelBeat()
    this.#cancelUpdate?.()
    this.#cancelWatch()
    this.#forgetPeers()
    this.#pulls.close()
    this.#handlers.clear()
    return Promise.resolve()
  }

  /** Lets the own view follow, and the others' too where `now` says that it cannot wait for the next beat. */
  #applyOwnChanges(now: boolean): void {
    if (now && !this.#closed) this.#publishSoon()
    this.#settle()
  }

  #onBeat(): void {
    const spreadMs = BEAT_MS * (BEAT_SPREAD + (1 - BEAT_SPREAD) * this.#random())
    this.#cancelBeat = this.#timers.after(spreadMs, () => this.#onBeat())
    const nowMs = this.#timers.monotonicMs()
    this.#own.forget(nowMs)
    if (++this.#beats % COUNT_BEATS === 0) this.#own.publishCounts(nowMs)
    this.#publishChanges()
    if (this.#report !== undefined) {
      const update: MeshRelayUpdate = { life: this.#life, beat: this.#beat, ...this.#report }
      this.#host.publish(MESH_TOPICS.metrics, encodeUpdate(update))
    }
    this.#settle()
  }

  #publishSoon(): void {
    const waitMs = this.#publishedAtMs + COALESCE_MS - this.#timers.monotonicMs()
    this.#cancelUpdate ??= this.#timers.after(Math.max(0, waitMs), () => this.#publishChanges())
  }

  /** Tells what has changed since we last told something; goes on soon where one message cannot hold it. */
  #publishChanges(): void {
    this.#cancelUpdate?.()
    this.#cancelUpdate = undefined
    const changes = changesSince(this.#own.table, this.#published)
    this.#publish(changes)
    this.#published = changes.version
    this.#publishedAtMs = this.#timers.monotonicMs()
    if (changes.hash === undefined) this.#publishSoon()
  }

  #publish(changes: Changes & { bye?: boolean }): void {
    const update: DirectoryUpdate = { life: this.#life, beat: ++this.#beat, ...changes }
    this.#host.publish(MESH_TOPICS.rooms, encodeUpdate(update))
  }

  /** Does something with what we know of another relay, and lets everybody know what came of it. */
  #about<T>(relay: string, step: (other: OtherRelay, nowMs: number) => T): T | undefined {
    const other = this.#other(relay)
    if (other === undefined) return undefined
    const result = step(other, this.#timers.monotonicMs())
    this.#watch(other.agesAtMs)
    this.#settle()
    return result
  }

  #other(relay: string): OtherRelay | undefined {
    const known = this.#others.get(relay)
    if (known !== undefined || this.#closed || relay === this.self || this.#others.size >= MAX_RELAYS) return known
    const other = new OtherRelay(relay, this.#index, this.#timers.monotonicMs())
    this.#others.set(relay, other)
    this.#watch(other.agesAtMs)
    return other
  }

  /** Looks after silent relays at `atMs`, or earlier where that is planned already. */
  #watch(atMs: number): void {
    if (atMs >= this.#watchAtMs || this.#closed) return
    this.#cancelWatch()
    this.#watchAtMs = atMs
    this.#cancelWatch = this.#timers.after(Math.max(1, atMs - this.#timers.monotonicMs()), () => this.#onWatch())
  }

  #onWatch(): void {
    this.#watchAtMs = Number.POSITIVE_INFINITY
    const nowMs = this.#timers.monotonicMs()
    for (const other of this.#others.values()) {
      const age = other.age(nowMs)
      if (age === 'forgotten') this.#others.delete(other.id)
      else this.#watch(other.agesAtMs)
      if (age === 'silent') this.#pulls.want(other.id)
    }
    this.#settle()
  }

  /** Decides who has the rooms that something was said about, and calls the handlers once everything is decided. */
  #settle(): void {
    for (const room of this.#index.settle()) {
      for (const handler of this.#handlers) {
        try {
          handler(room)
        } catch (error) {
          this.#log.error({ err: error, room }, 'directory handler failed')
        }
      }
    }
  }

  /** Bounds what each relay may do so often. */
  #limit(rate: BucketRate): (relay: string) => boolean {
    const buckets = new Map<string, TokenBucket>()
    return (relay) => {
      const nowMs = this.#timers.monotonicMs()
      const left = takeToken(buckets.get(relay) ?? fullBucket(rate, nowMs), rate, nowMs)
      // Starting anew gives everybody a full bucket, which harms less than remembering whoever there ever was.
      if (buckets.size >= MAX_RELAYS) buckets.clear()
      if (left !== undefined) buckets.set(relay, left)
      return left !== undefined && !this.#closed
    }
  }
}
