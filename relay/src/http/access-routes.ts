// SPDX-License-Identifier: Apache-2.0
// The operator's access routes: updating the generation and epoch of rooms, their short links, and listing and
// removing viewers.

import type { IncomingMessage } from 'node:http'
import { accessUpdate, linkList, NestriError, parseMessage } from '@nestri/protocol'
import type { AccessList } from '../auth/access-list.ts'
import { withOperator } from '../auth/access-record.ts'
import { idOf } from '../auth/short-links.ts'
import { removeViewer } from '../rooms/removal.ts'
import type { ModeratedRoom } from '../rooms/removal.ts'
import { readBody } from './body.ts'
import { JSON_BYTES } from './route-table.ts'

/**
 * `POST /api/access`.
 * @param issuedAt `iat` of the operator's token
 * @throws {NestriError} ERR_MESSAGE_SIZE, ERR_MESSAGE_FORMAT or ERR_ROOM_NAME
 */
export async function updateAccess(request: IncomingMessage, list: AccessList, issuedAt: number): Promise<void> {
  const { rooms } = parseMessage(accessUpdate, await readBody(request, JSON_BYTES), JSON_BYTES)
  for (const access of rooms) list.update(access.room, (record) => withOperator(record, access, issuedAt))
}

/**
 * `PUT /api/rooms/<room>/links`.
 * @throws {NestriError} ERR_MESSAGE_SIZE, ERR_MESSAGE_FORMAT, ERR_NOT_ALLOWED or ERR_RELAY_FULL
 */
export async function updateLinks(
  request: IncomingMessage,
  list: AccessList,
  { room, issuedAt }: { room: string; issuedAt: number },
): Promise<{ removed: number[] }> {
  const { uid, generation, links } = parseMessage(linkList, await readBody(request, JSON_BYTES))
  list.shortLinks.list(room, { generation, links })
  list.update(room, (record) => withOperator(record, { room, uid, generation, epoch: 1, removedLinks: [] }, issuedAt))
  const removed = new Set(list.get(room).removedLinks.map(({ id }) => id))
  return { removed: links.flatMap((link, position) => (removed.has(idOf(link)) ? [position] : [])) }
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
