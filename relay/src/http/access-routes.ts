// SPDX-License-Identifier: Apache-2.0
// The operator's access routes: updating the generation and epoch of rooms, and listing and removing viewers.

import type { IncomingMessage } from 'node:http'
import { accessUpdate, NestriError, parseMessage } from '@nestri/protocol'
import type { AccessList } from '../auth/access-list.ts'
import { withOperator } from '../auth/access-record.ts'
import { removeViewer } from '../rooms/removal.ts'
import type { ModeratedRoom } from '../rooms/removal.ts'
import { readBody } from './body.ts'

export const ACCESS_PATH = '/api/access'
/** Holds the largest update that the schema allows. */
export const MAX_ACCESS_BYTES: number = 1024 * 1024

/**
 * `POST /api/access`.
 * @param issuedAt `iat` of the operator's token
 * @throws {NestriError} ERR_MESSAGE_SIZE, ERR_MESSAGE_FORMAT or ERR_ROOM_NAME
 */
export async function updateAccess(request: IncomingMessage, list: AccessList, issuedAt: number): Promise<void> {
  const { rooms } = parseMessage(accessUpdate, await readBody(request, MAX_ACCESS_BYTES), MAX_ACCESS_BYTES)
  for (const access of rooms) list.update(access.room, (record) => withOperator(record, access, issuedAt))
}

/**
 * `DELETE /api/rooms/<room>/viewers/<viewer>`.
 * @throws {NestriError} ERR_NOT_FOUND or ERR_REMOVE
 */
export function removeById(room: ModeratedRoom, id: string): void {
  const viewer = room.viewers.find((one) => one.id === id)
  if (viewer === undefined) throw new NestriError('ERR_NOT_FOUND', { path: `viewer ${id.slice(0, 100)}` })
  removeViewer(room, viewer)
}
