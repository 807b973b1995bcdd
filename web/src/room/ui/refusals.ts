// SPDX-License-Identifier: Apache-2.0
// Puts the relay's refusals into a player's words. The relay's own sentences name its parts and settings, so they become
// details for the host. Pure.

import type { Refusal } from '@nestri/protocol'
import { sentence } from '../../shared/text.ts'

export interface RefusalText {
  title: string
  text: string
  hint: string
  details: string
}

const WHOLE_LINK = 'Copy the whole link again, or ask for a new one.'
const NEW_LINK = 'Ask the person who invited you for a new link.'
const UNKNOWN = ['The server refused the connection', 'If this happens again, tell the host.'] as const

/** The library's pages have no link. Only the library knows why it has ended their access, and says so next. */
export const PASS_REFUSED = { title: 'The server has closed this stream' } as const

/** Without a text, the host is still setting up, and reads the relay's sentences at once. */
const TEXTS: Readonly<Record<string, readonly [title: string, text?: string]>> = {
  ERR_TOKEN_MISSING: ['This link is not complete', WHOLE_LINK],
  ERR_TOKEN_MALFORMED: ['This link is damaged', WHOLE_LINK],
  ERR_TOKEN_KEY: ['This link is for another server', NEW_LINK],
  ERR_TOKEN_EXPIRED: ['You need a new link', `This one has expired. ${NEW_LINK}`],
  ERR_TOKEN_USE: ['This is not a link for viewers', NEW_LINK],
  ERR_TOKEN_ROOM: ['This link is for another room', NEW_LINK],
  ERR_TOKEN_GENERATION: ['You need a new link', NEW_LINK],
  ERR_TOKEN_REMOVED: ['You were removed from the room', NEW_LINK],
  ERR_ORIGIN: ['This page may not connect here'],
  ERR_WEBSOCKET: ['A proxy is in the way'],
  ERR_PROTOCOL_VERSION: ['This page is out of date', 'Reload it to get the current version.'],
  ERR_ROOM_NAME: ['There is no such room', WHOLE_LINK],
  ERR_ROOM_FULL: ['The room is full', 'You can join when somebody has left.'],
  ERR_RELAY_FULL: ['The server is full', 'You can join when somebody has left.'],
  ERR_DRAINING: ['The server is restarting', 'This takes a few seconds.'],
  ERR_RATE: ['Too many requests', 'Wait a moment.'],
  ERR_SEAT: ['That did not work', 'The seats may have changed meanwhile.'],
  ERR_SUPERSEDED: ['You are playing somewhere else', 'The game continues on another device or in another tab.'],
}

export function refusalText(
  { code, message, hint }: Refusal,
  fallback: readonly [string, string] = UNKNOWN,
): RefusalText {
  const [title, text] = TEXTS[code] ?? fallback
  if (text === undefined) return { title, text: sentence(message), hint, details: code }
  return { title, text, hint: '', details: code === 'ERR_SUPERSEDED' ? '' : `${sentence(message)} ${hint} (${code})` }
}

/** For a refused request, after which the game goes on. */
export function noticeText(refusal: Refusal): string {
  const { title, text } = refusalText(refusal, ['That did not work', sentence(refusal.message)])
  return `${title}. ${text}`
}
