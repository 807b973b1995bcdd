// SPDX-License-Identifier: Apache-2.0
// What `spec.ttlSecondsAfterSuspended` leaves behind. Links name a room only by its name, so a later room of that name
// starts at a higher access generation than the deleted one had (ADR 63). Pure.

import * as v from 'valibot'
import type { ConfigMap } from '../kube/objects.ts'
import { parseAnnotation } from './annotations.ts'
import { LIBRARY_LABEL } from './game.ts'
import type { Room } from './room.ts'

/** The ConfigMap of a namespace that has an `ExpiredRoom` for each name. */
export const EXPIRED_ROOMS = 'nestri-expired-rooms'
/** On a room: the number that is added to its `spec.session.accessGeneration`. */
export const GENERATION_OFFSET_ANNOTATION = 'nestri.io/access-generation-offset'

const expiredRoom = v.object({
  uid: v.string(),
  /** The first access generation that none of its links has. */
  nextGeneration: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
  deletedAtUnixMs: v.number(),
})
export type ExpiredRoom = v.InferOutput<typeof expiredRoom>

/** The record of the last room of this name that has expired, if any. */
export function expiredRoomIn(records: ConfigMap | undefined, name: string): ExpiredRoom | undefined {
  return parseAnnotation(expiredRoom, Object.hasOwn(records?.data ?? {}, name) ? records?.data?.[name] : undefined)
}

/** The room's timer in seconds. A library's session has none, because its library ends it. */
export function ttlSecondsOf({ metadata, spec }: Room): number | undefined {
  return metadata.labels?.[LIBRARY_LABEL] === undefined ? spec.ttlSecondsAfterSuspended : undefined
}

function offsetOf({ metadata }: Room): number {
  return Number(/^\d{1,15}$/.exec(metadata.annotations?.[GENERATION_OFFSET_ANNOTATION] ?? '')?.[0] ?? 0)
}

/** The access generation that the room's tokens have, and below which relays refuse them. */
export function accessGenerationOf(room: Room): number {
  return room.spec.session.accessGeneration + offsetOf(room)
}

/** The offset that the room needs before any token is signed for it. Undefined if it has that already. */
export function missingOffset(room: Room, records: ConfigMap | undefined): number | undefined {
  const earlier = expiredRoomIn(records, room.metadata.name)
  if (earlier === undefined || earlier.uid === room.metadata.uid) return undefined
  return earlier.nextGeneration > offsetOf(room) ? earlier.nextGeneration : undefined
}
