// SPDX-License-Identifier: Apache-2.0
// The addresses that a user opens, as the page reads them. The token stands after `#`, which browsers never send: it is in
// no server's log and in no Referer header. Pure.

export interface LinkOptions {
  /** e.g. `http://localhost:8088`; slashes at its end are left out. */
  origin: string
  room: string
  /** Invite. */
  token: string
}

/** The link that lets its holder into the room. */
export function roomLink({ origin, room, token }: LinkOptions): string {
  return `${joinURL(origin, room)}#token=${token}`
}

/** The address of the room's page, without a right to enter. */
export function joinURL(origin: string, room: string): string {
  return `${origin.replace(/\/+$/, '')}/?room=${encodeURIComponent(room)}`
}
