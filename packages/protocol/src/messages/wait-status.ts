// SPDX-License-Identifier: Apache-2.0
// Where an operator tells a relay what a room waits for: `POST /api/rooms/<room>/outlook?state=queued&position=2...`. Such
// requests have no body; what there is to say is short and no secret. Pure.

import { checkMessage } from './message.ts'
import { waitStatus } from './room-info.ts'
import type { RoomWaitStatus } from './room-info.ts'

/** Path and query of the request. */
export function waitStatusPath(room: string, outlook: RoomWaitStatus): string {
  const query = Object.entries(outlook).map(([name, value]) => `${name}=${value}`)
  return `/api/rooms/${encodeURIComponent(room)}/outlook?${query.join('&')}`
}

/**
 * Reads the query of the request, name by name. What it does not know it leaves out.
 * @throws {NestriError} ERR_MESSAGE_FORMAT
 */
export function readWaitStatus(query: Iterable<readonly [string, string]>): RoomWaitStatus {
  const fields = [...query].map(([name, value]) => [name, /^\d{1,16}$/.test(value) ? Number(value) : value])
  return checkMessage(waitStatus, Object.fromEntries(fields))
}
