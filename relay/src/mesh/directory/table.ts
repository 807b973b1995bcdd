// SPDX-License-Identifier: Apache-2.0
// One relay's rooms, in order of their last change. Only that relay writes the table and all others hold replicas, so
// two replicas at the same version are identical.

import type { RoomRecord } from '../directory-contract.ts'

/** What a relay says about one room and uid. Never changed, only replaced. */
export interface Entry {
  readonly record: RoomRecord
  /** Version of the table in which it was last changed. */
  readonly version: number
  /** The relay carries the room no more. */
  readonly closed: boolean
}

/** Rooms of different uids are different entries: a room that was made again must not wipe out what its name was before. */
export function keyOf({ room, uid }: Pick<RoomRecord, 'room' | 'uid'>): string {
  return `${room}\n${uid}`
}

export class RoomTable {
  /** Everything up to this version is in the table. */
  version = 0
  /** Hash of the open entries and their versions. */
  hash = 0
  /** Highest version of a closed room that was forgotten: who has only an older version cannot be told that it closed. */
  floor = 0
  /** By key; a change moves an entry to the end, so that versions ascend. */
  readonly #entries = new Map<string, Entry>()
  /** When each closed entry was put here, in ms; the oldest come first. */
  readonly #closedAtMs = new Map<string, number>()

  get size(): number {
    return this.#entries.size
  }

  get(key: string): Entry | undefined {
    return this.#entries.get(key)
  }

  entries(): Iterable<Entry> {
    return this.#entries.values()
  }

  /** Entries that changed after `version`, the oldest change first. */
  *since(version: number): Generator<Entry> {
    if (version >= this.version) return
    for (const entry of this.#entries.values()) if (entry.version > version) yield entry
  }

  /** Puts an entry in the place of its predecessor, which is returned. */
  put(entry: Entry, nowMs: number): Entry | undefined {
    const key = keyOf(entry.record)
    const before = this.#remove(key)
    this.#entries.set(key, entry)
    if (entry.closed) this.#closedAtMs.set(key, nowMs)
    else this.hash = mix(this.hash, key, entry.version)
    return before
  }

  /** Replaces what an entry says without making a new version of it. */
  amend(entry: Entry): void {
    this.#entries.set(keyOf(entry.record), entry)
  }

  /** Forgets rooms that closed before `beforeMs`, and the oldest closed ones where there are more than `most` entries. */
  forget(beforeMs: number, most: number): Entry[] {
    const gone: Entry[] = []
    for (const [key, atMs] of this.#closedAtMs) {
      if (atMs >= beforeMs && this.#entries.size <= most) break
      const entry = this.#remove(key)
      if (entry === undefined) continue
      this.floor = Math.max(this.floor, entry.version)
      gone.push(entry)
    }
    return gone
  }

  #remove(key: string): Entry | undefined {
    const entry = this.#entries.get(key)
    if (entry === undefined) return undefined
    this.#entries.delete(key)
    if (entry.closed) this.#closedAtMs.delete(key)
    else this.hash = mix(this.hash, key, entry.version)
    return entry
  }
}

/** Adds an entry to a hash, or takes it out again: FNV-1a over key and version, combined by XOR, 32 bits. */
function mix(hash: number, key: string, version: number): number {
  let own = 0x811c9dc5 ^ version
  for (let i = 0; i < key.length; i++) own = Math.imul(own ^ key.charCodeAt(i), 0x01000193)
  // The last characters of a key have to reach every bit.
  own = Math.imul(own ^ (own >>> 15), 0x85ebca6b)
  return (hash ^ own ^ (own >>> 13)) >>> 0
}
