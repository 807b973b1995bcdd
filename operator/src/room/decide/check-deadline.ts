// SPDX-License-Identifier: Apache-2.0
// Ends the room of a `nestri check` that was killed. The room's own limits do not: `maxDurationSeconds` counts only from
// the runner's start, and a failed room never expires. Pure.

import { timeMs } from '../../api/conditions.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import type { Observed } from '../state/observed.ts'
import { suspendedConditions } from './conditions.ts'
import { storedRunner } from './runner.ts'
import { suspendedStatus } from './status.ts'

/**
 * The seconds from a room's creation to its suspension, in whatever state. The command keeps raising them. They are not in
 * the spec, because a change of that starts a failed room again.
 */
export const CHECK_ANNOTATION = 'nestri.io/check-seconds'

function secondsOf({ metadata }: Room): number {
  return Number(/^\d{1,9}$/.exec(metadata.annotations?.[CHECK_ANNOTATION] ?? '')?.[0] ?? Number.NaN)
}

/** When the room is suspended, in Unix ms. Undefined if it belongs to no check. */
export function checkDeadlineMs(room: Room): number | undefined {
  const deadlineMs = (timeMs(room.metadata.creationTimestamp) ?? Number.NaN) + secondsOf(room) * 1_000
  return Number.isNaN(deadlineMs) ? undefined : deadlineMs
}

/** The status of a check's room after its deadline. Its `ttlSecondsAfterSuspended` then applies. */
export function expiredCheckStatus(observed: Observed): RoomStatus {
  const { room } = observed
  const conditions = suspendedConditions(observed, { reason: 'MaxDuration', values: { limit: secondsOf(room) } })
  return suspendedStatus(observed, storedRunner(room), conditions)
}
