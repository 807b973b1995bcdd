// SPDX-License-Identifier: Apache-2.0
// Packs the changes of a room table into messages of limited size, and merges received changes into a replica.

import type { DirectoryUpdate, DirectoryRoom } from '@nestri/protocol'
import { MAX_ROOMS, ROOMS_BYTES } from './bounds.ts'
import type { RoomIndex } from './room-index.ts'
import type { Entry, RoomTable } from './table.ts'
import { keyOf } from './table.ts'

export type Changes = Pick<DirectoryUpdate, 'base' | 'version' | 'hash' | 'rooms'>

/** Everything of a room's JSON but its name and uid, with the longest numbers, in bytes. */
const ROOM_BYTES = 200
/** A uid that JSON carries as it is; another one may need six bytes for each character. */
const PLAIN = /^[\w.:-]*$/

/** What changed after `base`, as much as one message holds; without a hash there is more. */
export function changesSince(table: RoomTable, base: number): Changes {
  const rooms: DirectoryRoom[] = []
  let bytes = 0
  for (const entry of table.since(base)) {
    const { room, uid } = entry.record
    bytes += ROOM_BYTES + room.length + uid.length * (PLAIN.test(uid) ? 1 : 6)
    if (bytes > ROOMS_BYTES) return { base, version: rooms.at(-1)?.version ?? base, rooms }
    rooms.push(roomOf(entry))
  }
  return { base, version: table.version, hash: table.hash, rooms }
}

/**
 * Brings a copy of `owner`'s table forward. `behind`: something between the copy and the changes is missing, and nothing
 * was merged. `wrong`: at the same version it is not the same table. Old and repeated changes do nothing.
 * @param index learns of what changed; undefined for a copy that does not count yet
 */
export function merge(
  table: RoomTable,
  owner: string,
  { base, version, hash, rooms }: Changes,
  nowMs: number,
  index?: RoomIndex,
): 'merged' | 'behind' | 'wrong' {
  if (base > table.version) return 'behind'
  for (const reported of rooms) {
    if (reported.version <= table.version || reported.version > version) continue
    const entry = entryOf(reported, owner)
    if (table.size >= MAX_ROOMS && table.get(keyOf(entry.record)) === undefined) continue
    const before = table.put(entry, nowMs)
    index?.replace(before, entry)
  }
  table.version = Math.max(table.version, version)
  return table.version === version && hash !== undefined && hash !== table.hash ? 'wrong' : 'merged'
}

function roomOf({ record, version, closed }: Entry): DirectoryRoom {
  const { room, uid, epoch, seq, state, public: listed, players, spectators } = record
  return { room, uid, epoch, seq, version, state: closed ? 'closed' : state, public: listed, players, spectators }
}

function entryOf(reported: DirectoryRoom, owner: string): Entry {
  const { room, uid, epoch, seq, version, public: listed, players, spectators } = reported
  const closed = reported.state === 'closed'
  const state = reported.state === 'closed' ? 'waiting' : reported.state
  return { record: { room, owner, uid, epoch, seq, state, public: listed, players, spectators }, version, closed }
}
