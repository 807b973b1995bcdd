// SPDX-License-Identifier: Apache-2.0
// Reads a room name from a URL path.

import { MAX_ROOM_CHARS, NestriError } from '@nestri/protocol'

/**
 * The room that a percent-encoded part of a path names.
 * @throws {NestriError} ERR_ROOM_NAME
 */
export function roomNameOf(encoded: string): string {
  let room = encoded
  try {
    room = decodeURIComponent(encoded)
  } catch {
    // A stray percent sign: the name is refused below.
  }
  if (room.length > MAX_ROOM_CHARS || !/^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$/.test(room)) {
    throw new NestriError('ERR_ROOM_NAME', { room: room.slice(0, MAX_ROOM_CHARS) })
  }
  return room
}
