// SPDX-License-Identifier: Apache-2.0
// Finds a room's link in what a person has pasted. Pure.

import { type Link, readLink } from '@nestri/protocol/viewer'

export interface RoomLink extends Link {
  room: string
  /** As a browser takes it. */
  href: string
  /** With the path that a proxy may have put before it. */
  relay: string
}

/** Takes it out of quotes, brackets and sentences, and from behind `nestri:`. Undefined = there is none. */
export function findLink(text: string): RoomLink | undefined {
  const found = /https?:\/\/[^\s<>"'`“”)]+/i.exec(text)?.[0] ?? `http://${text.trim()}`
  const url = URL.parse(found.replace(/[.,;!]+$/, ''))
  if (url === null) return undefined
  const { room, ...rest } = readLink(url)
  const folder = url.pathname.replace(/(\/index\.html|\/)?$/, '/')
  return room === undefined ? undefined : { ...rest, room, href: url.href, relay: `${url.origin}${folder}` }
}
