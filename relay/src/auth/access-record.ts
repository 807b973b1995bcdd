// SPDX-License-Identifier: Apache-2.0
// The rules of a room's access record: how it changes, and which tokens it refuses. Pure. Within one NestriRoom, epoch and
// generation only rise, so relays can merge their records in any order.

import { mergeRemovedLinks, NestriError } from '@nestri/protocol'
import type { AccessRecord, RoomAccess, RunnerClaims } from '@nestri/protocol'

/** What a viewer was admitted with. */
export interface Credentials {
  readonly generation: number
  /** Ids of its link and of those it was minted from; empty = it has no link, or the link is not known. */
  readonly link: readonly string[]
}

/** The record of a room that nothing is known about. It refuses no token. */
export function emptyRecord(room: string): AccessRecord {
  return { room, uid: '', generation: 0, epoch: 0, removedLinks: [], managed: false, asOfUnixMs: 0 }
}

/** Merges two records of one room name. Removed links belong to the name, like the links themselves. */
export function mergeRecords(a: AccessRecord, b: AccessRecord): AccessRecord {
  const merged = isOtherRoom(a, b.uid)
    ? newerOf(a, b)
    : {
        room: a.room,
        uid: a.uid === '' ? b.uid : a.uid,
        generation: Math.max(a.generation, b.generation),
        epoch: Math.max(a.epoch, b.epoch),
        managed: a.managed || b.managed,
        asOfUnixMs: Math.max(a.asOfUnixMs, b.asOfUnixMs),
      }
  return { ...merged, removedLinks: mergeRemovedLinks(merged.generation, [...a.removedLinks, ...b.removedLinks]) }
}

/**
 * The record after an operator's update, whose uid replaces any other.
 * @param issuedAt `iat` of the operator's token, which comes from the same clock as that of runner tokens
 */
export function withOperator(record: AccessRecord, access: RoomAccess, issuedAt: number): AccessRecord {
  // A repeated update must not change the record: each change is stored and sent to the mesh.
  const isRepeated = record.managed && record.uid === access.uid
  const asOfUnixMs = isRepeated ? record.asOfUnixMs : after(record, issuedAt)
  return mergeRecords(record, { ...access, managed: true, asOfUnixMs })
}

/** The record after a runner with these claims was admitted, or has renewed its token. */
export function withRunner(record: AccessRecord, claims: RunnerClaims): AccessRecord {
  const { room, uid, epoch, generation, removed = [], iat = 0 } = claims
  const removedLinks = removed.map((id) => ({ id, generation }))
  const asOfUnixMs = record.uid === uid ? record.asOfUnixMs : after(record, iat)
  return mergeRecords(record, { room, uid, epoch, generation, removedLinks, managed: false, asOfUnixMs })
}

/** The record after the run with this uid has ended for good: it refuses all its runners. Another run's record stays. */
export function withEndedRun(record: AccessRecord, uid: string): AccessRecord {
  return isOtherRoom(record, uid) ? record : { ...record, uid, epoch: Number.MAX_SAFE_INTEGER }
}

/** Why a viewer may not be in the room; undefined = it may. */
export function viewerRefusal(record: AccessRecord, { generation, link }: Credentials): NestriError | undefined {
  if (generation < record.generation) return new NestriError('ERR_TOKEN_GENERATION', { generation })
  return record.removedLinks.some(({ id }) => link.includes(id)) ? new NestriError('ERR_TOKEN_REMOVED') : undefined
}

/** Why a runner may not announce the room; undefined = it may. */
export function runnerRefusal(record: AccessRecord, claims: RunnerClaims): NestriError | undefined {
  const { uid, epoch, generation, iat = 0 } = claims
  // A token of another NestriRoom is either newer than the record, or belongs to a room that was deleted.
  if (isOtherRoom(record, uid)) return record.managed && iat * 1_000 <= record.asOfUnixMs ? taken(record) : undefined
  if (epoch < record.epoch) return taken(record)
  return generation < record.generation ? new NestriError('ERR_TOKEN_GENERATION', { generation }) : undefined
}

/** Why a connected runner has to go: the operator has ended its session. A revocation alone does not end it. */
export function sessionEnd(
  record: AccessRecord,
  { uid, epoch }: { uid: string; epoch: number },
): NestriError | undefined {
  return record.managed && (isOtherRoom(record, uid) || epoch < record.epoch) ? taken(record) : undefined
}

/** Whether the operator's last update named this very session. */
export function isCurrentSession(record: AccessRecord, { uid, epoch }: RunnerClaims): boolean {
  return record.managed && record.uid === uid && record.epoch === epoch
}

function isOtherRoom(record: AccessRecord, uid: string): boolean {
  return record.uid !== '' && uid !== '' && record.uid !== uid
}

function newerOf(a: AccessRecord, b: AccessRecord): AccessRecord {
  if (a.asOfUnixMs === b.asOfUnixMs) return a.uid > b.uid ? a : b
  return a.asOfUnixMs > b.asOfUnixMs ? a : b
}

/** `iat` has whole seconds, and a room may be replaced within one. */
function after(record: AccessRecord, issuedAt: number): number {
  return Math.max(Math.floor(issuedAt * 1_000), record.asOfUnixMs + 1)
}

function taken({ room, epoch }: AccessRecord): NestriError {
  return new NestriError('ERR_ROOM_TAKEN', { room, epoch })
}
