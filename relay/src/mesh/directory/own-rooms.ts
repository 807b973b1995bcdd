// SPDX-License-Identifier: Apache-2.0
// This relay's own table: the rooms that it carries, versioned so that other relays can replicate them.

import type { RoomRecord } from '../directory-contract.ts'
import { COUNTS_ROOMS, MAX_ROOMS, MEMORY_MS } from './bounds.ts'
import { ownerAmong, seqAbove } from './owner-rule.ts'
import type { RoomIndex } from './room-index.ts'
import { keyOf, RoomTable } from './table.ts'

export type RoomSummary = Pick<RoomRecord, 'state' | 'public' | 'players' | 'spectators'>

export class OwnRooms {
  readonly table: RoomTable = new RoomTable()
  readonly #self: string
  readonly #index: RoomIndex
  /** Records of the rooms that we carry now, by room. */
  readonly #carried = new Map<string, RoomRecord>()
  /** Rooms whose counts have changed since they were told. */
  readonly #recounted = new Set<string>()

  constructor(self: string, index: RoomIndex) {
    this.#self = self
    this.#index = index
    index.setLive(self, true, [])
  }

  /** What we carry, also where another relay has the room by now. */
  carried(): RoomRecord[] {
    return [...this.#carried.values()]
  }

  /** Claims a room above everything that is known of it. False = it was ours already, and nothing has to be told. */
  claim(room: string, { uid, epoch }: Pick<RoomRecord, 'uid' | 'epoch'>, nowMs: number): boolean {
    const mine = this.#carried.get(room)
    const known = this.#index.claims(room).map(({ record }) => record)
    if (mine?.uid === uid && mine.epoch === epoch && ownerAmong(known) === mine) return false
    if (mine !== undefined && mine.uid !== uid) this.release(room, nowMs)
    const status: RoomSummary = mine ?? { state: 'waiting', public: false, players: 0, spectators: 0 }
    this.#publish({ ...status, room, owner: this.#self, uid, epoch, seq: seqAbove(known) }, nowMs)
    return true
  }

  /** Changes what a record says. True = others must hear of it at once; counts wait for `publishCounts`. */
  update(room: string, { state, public: listed, players, spectators }: RoomSummary, nowMs: number): boolean {
    const mine = this.#carried.get(room)
    if (mine === undefined) return false
    const next: RoomRecord = { ...mine, state, public: listed, players, spectators }
    if (mine.state !== state || mine.public !== listed) {
      this.#publish(next, nowMs)
      return true
    }
    const before = this.table.get(keyOf(mine))
    if (before === undefined || (mine.players === players && mine.spectators === spectators)) return false
    const entry = { ...before, record: next }
    this.table.amend(entry)
    this.#index.replace(before, entry)
    this.#carried.set(room, next)
    this.#recounted.add(room)
    return false
  }

  /** Closes a room. False = we did not carry it. */
  release(room: string, nowMs: number): boolean {
    const mine = this.#carried.get(room)
    if (mine === undefined) return false
    this.#carried.delete(room)
    this.#recounted.delete(room)
    this.#put(mine, true, nowMs)
    return true
  }

  /** Makes versions of the counts that changed, those that wait longest first. */
  publishCounts(nowMs: number): void {
    let left = COUNTS_ROOMS
    for (const room of this.#recounted) {
      if (left-- === 0) return
      const mine = this.#carried.get(room)
      if (mine !== undefined) this.#publish(mine, nowMs)
    }
  }

  /** Forgets what closed long ago. */
  forget(nowMs: number): void {
    for (const entry of this.table.forget(nowMs - MEMORY_MS, MAX_ROOMS)) this.#index.replace(entry, undefined)
  }

  #publish(record: RoomRecord, nowMs: number): void {
    this.#carried.set(record.room, record)
    this.#recounted.delete(record.room)
    this.#put(record, false, nowMs)
  }

  #put(record: RoomRecord, closed: boolean, nowMs: number): void {
    const entry = { record, version: ++this.table.version, closed }
    this.#index.replace(this.table.put(entry, nowMs), entry)
  }
}
