// SPDX-License-Identifier: Apache-2.0
// Formats a room's status for the room list. Pure.

import type { RoomInfo } from '@nestri/protocol'

export interface RoomSummary {
  state: string
  people: string
  video: string
}

/** Words for a room's card. */
export function roomSummary(room: RoomInfo, nowUnixMs: number): RoomSummary {
  const free = room.seats.filter((seat) => seat.holder === null).length
  const viewers = room.players + room.spectators
  const people = viewers === 0 ? 'Nobody is here yet' : viewers === 1 ? '1 viewer' : `${viewers} viewers`
  const seats = room.seats.length === 0 ? '' : free === 0 ? ', seat taken' : ', seat free'
  return { state: formatState(room, nowUnixMs), people: people + seats, video: formatVideo(room) }
}

function formatState(room: RoomInfo, nowUnixMs: number): string {
  switch (room.state) {
    case 'live':
      return isElsewhere(room) ? 'Live' : `Live for ${duration(nowUnixMs - room.sinceUnixMs)}`
    case 'waiting':
      return 'Waiting for the game'
    case 'ended':
      return 'Ended'
  }
}

/** Of rooms on other relays only the most important things are known. */
function isElsewhere({ sinceUnixMs }: RoomInfo): boolean {
  return sinceUnixMs === 0
}

function formatVideo(room: RoomInfo): string {
  if (isElsewhere(room) && room.state === 'live') return 'On another relay'
  if (room.encoder === null) return room.reason === '' ? 'No video yet' : room.reason
  const codec = { h264: 'H.264', h265: 'H.265', av1: 'AV1', vp8: 'VP8' }[room.encoder.codec]
  const fps =
    room.stats === null || room.stats.resting === true ? '' : `, ${Math.round(room.stats.framesPerSecond)} fps`
  const by = room.encoder.type === 'hardware' ? 'GPU' : 'CPU'
  return `${codec}${fps}, encoded on the ${by}`
}

function duration(ms: number): string {
  const minutes = Math.floor(ms / 60_000)
  if (minutes < 1) return 'less than a minute'
  if (minutes < 60) return `${minutes} min`
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`
}
