// SPDX-License-Identifier: Apache-2.0
// Indexes the claims of all relays by room and tracks each room's owner. Owners are recomputed only for rooms whose
// claims changed.

import type { RoomRecord } from '../directory-contract.ts'
import { ownerAmong } from './owner-rule.ts'
import type { Entry } from './table.ts'

export class RoomIndex {
  readonly #entries = new Map<string, Entry[]>()
  readonly #owners = new Map<string, RoomRecord>()
  readonly #live = new Set<string>()
  #touched = new Set<string>()

  /** The record that stands for a room. */
  owner(room: string): RoomRecord | undefined {
    return this.#owners.get(room)
  }

  /** One record for each room that a live relay carries. */
  owners(): RoomRecord[] {
    return [...this.#owners.values()]
  }

  /** Everything that was said about a room and is remembered, also by dead relays, also that it closed. */
  claims(room: string): readonly Entry[] {
    return this.#entries.get(room) ?? []
  }

  /** An entry of some table took another one's place; undefined = there was none, or is none any more. */
  replace(before: Entry | undefined, after: Entry | undefined): void {
    const room = (after ?? before)?.record.room
    if (room === undefined) return
    const rest = this.#entries.get(room)?.filter((entry) => entry !== before) ?? []
    if (after !== undefined) rest.push(after)
    if (rest.length === 0) this.#entries.delete(room)
    else this.#entries.set(room, rest)
    this.#touched.add(room)
  }

  /** Whether a relay's claims count. `told` is its table. */
  setLive(relay: string, live: boolean, reported: Iterable<Entry>): void {
    if (this.#live.has(relay) === live) return
    if (live) this.#live.add(relay)
    else this.#live.delete(relay)
    for (const { record } of reported) this.#touched.add(record.room)
  }

  isLive(relay: string): boolean {
    return this.#live.has(relay)
  }

  /** Decides who has the rooms that were touched; returns those whose owner or record is another one. */
  settle(): string[] {
    if (this.#touched.size === 0) return []
    const touched = this.#touched
    this.#touched = new Set()
    return [...touched].filter((room) => this.#decide(room))
  }

  #decide(room: string): boolean {
    const open = this.claims(room).filter(({ closed, record }) => !closed && this.#live.has(record.owner))
    const next = ownerAmong(open.map(({ record }) => record))
    const before = this.#owners.get(room)
    if (next === undefined) return this.#owners.delete(room)
    if (before === next || (before !== undefined && isSameRecord(before, next))) return false
    this.#owners.set(room, next)
    return true
  }
}

function isSameRecord(a: RoomRecord, b: RoomRecord): boolean {
  return (
    a.owner === b.owner &&
    a.uid === b.uid &&
    a.epoch === b.epoch &&
    a.seq === b.seq &&
    a.state === b.state &&
    a.public === b.public &&
    a.players === b.players &&
    a.spectators === b.spectators
  )
}
