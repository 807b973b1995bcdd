// SPDX-License-Identifier: Apache-2.0
// Connects a room's bitrate loop to the player in seat 0: the encoder adapts only to that player's network.

import type { Logger } from '@nestri/runtime'
import type { RoomMedia } from '../sfu/room-media.ts'
import type { BitrateRange } from './bitrate-control.ts'
import { BitrateLoop } from './bitrate-loop.ts'
import type { InputLinks } from './input-links.ts'
import type { RoomRunner, RoomViewer } from './peers.ts'
import type { RoomSeats } from './room-seats.ts'

interface RoomParts {
  seats: RoomSeats
  links: InputLinks
  viewers: ReadonlyMap<string, RoomViewer>
  media: RoomMedia
  runner: () => RoomRunner | undefined
  log: Logger
}

export function followFirstSeat(range: BitrateRange, room: RoomParts): BitrateLoop {
  const { seats, links, viewers, runner, log } = room
  return new BitrateLoop(range, {
    log,
    player: () => {
      const holder = seats.playerOf(0)
      const media = holder === undefined ? undefined : links.mediaOf(holder)
      return media?.connected === true && room.media.source !== undefined ? media : undefined
    },
    quality: () => viewers.get(seats.playerOf(0) ?? '')?.quality ?? 'automatic',
    isHeld: () => seats.isTaken(0),
    send: (message) => runner()?.send(message),
  })
}
