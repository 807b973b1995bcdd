// SPDX-License-Identifier: Apache-2.0
// The directory's state for one remote relay: the replica of its table and its liveness.

import type { DirectoryUpdate, DirectoryReply, DirectoryRequest, MeshRelayUpdate } from '@nestri/protocol'
import type { RelayReport } from '../directory-contract.ts'
import { DISTRUST_MS, DOUBT_MS, MAX_ROOMS, MEMORY_MS, TTL_MS } from './bounds.ts'
import { merge } from './changes.ts'
import type { RoomIndex } from './room-index.ts'
import { keyOf, RoomTable } from './table.ts'

const NO_REPORT: RelayReport = { publicUrl: '', runnerUrl: '', draining: false, packetsPerSecond: 0, packetBudget: 0 }

export class OtherRelay {
  readonly id: string
  report: RelayReport = NO_REPORT
  readonly #index: RoomIndex
  #table = new RoomTable()
  /** The life that the table is of; undefined before the relay itself has told it. */
  #life: number | undefined
  #beat = -1
  #reportBeat = -1
  /** A goodbye is the last thing of a life. */
  #left = false
  #heardAtMs: number
  /** It was silent for so long that it was asked. */
  #doubted = false
  /** When the table was last read from its beginning. */
  #readAtMs = Number.NEGATIVE_INFINITY
  #distrusted = false
  /** Since when our copy was not the table that the relay last told of, in monotonic ms; undefined while it is. */
  #behindSinceMs: number | undefined
  /** A table that is being read from its beginning, until it can take the place of ours. */
  #draft: { life: number; table: RoomTable } | undefined

  constructor(id: string, index: RoomIndex, nowMs: number) {
    this.id = id
    this.#index = index
    this.#heardAtMs = nowMs
  }

  get behindSinceMs(): number | undefined {
    return this.#behindSinceMs
  }

  get live(): boolean {
    return this.#index.isLive(this.id)
  }

  /**
   * Takes gossip. True = the relay itself must be asked, because its life is unknown or its table does not fit onto ours.
   * An unknown life is never believed from gossip: somebody may say again what a relay signed before it ended.
   */
  hear(update: DirectoryUpdate, nowMs: number): boolean {
    if (update.life !== this.#life) {
      this.#behindSinceMs ??= nowMs
      return true
    }
    if (this.#left) return false
    if (update.beat > this.#beat) {
      this.#beat = update.beat
      if (update.bye === true) {
        this.#left = true
        this.#heardAtMs = nowMs - TTL_MS
        this.#behindSinceMs = undefined
        this.#setLive(false)
        return false
      }
      this.#alive(nowMs)
    }
    const result = merge(this.#table, this.id, update, nowMs, this.#index)
    this.#behindSinceMs = result === 'merged' ? undefined : (this.#behindSinceMs ?? nowMs)
    if (result === 'wrong' && nowMs - this.#readAtMs >= DISTRUST_MS) this.#distrusted = true
    return result === 'behind' || this.#distrusted
  }

  hearReport({ life, beat, ...report }: MeshRelayUpdate): void {
    if (life !== this.#life || beat <= this.#reportBeat) return
    this.#reportBeat = beat
    this.report = report
  }

  /** What to ask the relay for first. */
  firstRequest(): DirectoryRequest {
    this.#draft = undefined
    return { life: this.#life ?? 0, since: this.#distrusted ? 0 : this.#table.version, whole: false }
  }

  /** Takes a part of its answer; returns the next question where one is needed. */
  take(reply: DirectoryReply, nowMs: number): DirectoryRequest | undefined {
    const { life, next } = reply
    const known = life === this.#life
    if (known && this.#left) return undefined
    const draft = this.#draftFor(reply)
    const result = merge(draft ?? this.#table, this.id, reply, nowMs, draft === undefined ? this.#index : undefined)
    if (known) this.#alive(nowMs)
    if (result === 'behind' || next === 'follows') return undefined
    if (next === 'ask') return { life, since: (draft ?? this.#table).version, whole: draft !== undefined }
    // Gossip may have brought our copy further than a table that was read meanwhile; a wrong copy is no better for it.
    const older = known && !this.#distrusted && draft !== undefined && draft.version < this.#table.version
    if (draft !== undefined && !older) this.#adopt(life, draft, nowMs)
    this.#draft = undefined
    this.#beat = Math.max(this.#beat, reply.beat)
    return undefined
  }

  /** The table that is being read from its beginning; undefined where the reply goes on from what we have. */
  #draftFor({ life, base }: DirectoryReply): RoomTable | undefined {
    if (this.#draft === undefined && life === this.#life && base > 0) return undefined
    if (this.#draft?.life !== life) this.#draft = { life, table: new RoomTable() }
    return this.#draft.table
  }

  /**
   * Lets go of what has become too old, at `nowMs`. `silent`: the relay should be asked whether it is alive, for gossip may
   * fail where connections do not. `forgotten`: nothing is left of it.
   */
  age(nowMs: number): 'kept' | 'silent' | 'forgotten' {
    const silentMs = nowMs - this.#heardAtMs
    if (silentMs >= TTL_MS) {
      this.#setLive(false)
      this.#behindSinceMs = undefined
    }
    if (silentMs >= TTL_MS + MEMORY_MS) {
      for (const entry of this.#table.entries()) this.#index.replace(entry, undefined)
      return 'forgotten'
    }
    for (const entry of this.#table.forget(nowMs - MEMORY_MS, MAX_ROOMS)) this.#index.replace(entry, undefined)
    if (!this.live || this.#doubted || silentMs < DOUBT_MS) return 'kept'
    this.#doubted = true
    return 'silent'
  }

  /** When `age` has something to do about the relay itself, if nothing more is heard of it. */
  get agesAtMs(): number {
    if (!this.live) return this.#heardAtMs + TTL_MS + MEMORY_MS
    return this.#heardAtMs + (this.#doubted ? TTL_MS : DOUBT_MS)
  }

  #adopt(life: number, table: RoomTable, nowMs: number): void {
    for (const entry of this.#table.entries()) {
      this.#index.replace(entry, undefined)
      // What a restarted relay told before is closed, and goes on fencing epochs. Version 0: none of the new table's.
      const fences = !entry.closed || life !== this.#life
      if (fences && table.get(keyOf(entry.record)) === undefined) {
        table.put({ record: entry.record, version: 0, closed: true }, nowMs)
      }
    }
    for (const entry of table.entries()) this.#index.replace(undefined, entry)
    this.#table = table
    this.#distrusted = false
    this.#readAtMs = nowMs
    if (life !== this.#life) {
      this.#life = life
      this.#beat = -1
      this.#reportBeat = -1
      this.#left = false
    }
    this.#alive(nowMs)
  }

  #alive(nowMs: number): void {
    this.#heardAtMs = nowMs
    this.#doubted = false
    this.#setLive(true)
  }

  #setLive(live: boolean): void {
    this.#index.setLive(this.id, live, this.#table.entries())
  }
}
