// SPDX-License-Identifier: Apache-2.0
// Names for people and devices, from what providers and browsers say.

import { MAX_NAME_CHARS } from '@nestri/protocol'

/** The first usable one, in a form that relays accept. */
export function displayName(...candidates: unknown[]): string {
  const names = candidates.map((text) =>
    typeof text === 'string' ? text.trim().slice(0, MAX_NAME_CHARS).replaceAll(/\p{C}/gu, '') : '',
  )
  return names.find((name) => name !== '') ?? 'Player'
}

const MAX_LOGIN_CHARS = 128

/** The different texts among the candidates, as one line. */
export function loginText(...candidates: unknown[]): string {
  const texts = new Set(candidates.filter((text) => typeof text === 'string').filter(Boolean))
  const line = [...texts].join(', ').replaceAll(/\p{C}/gu, '')
  return line.length > MAX_LOGIN_CHARS ? `${line.slice(0, MAX_LOGIN_CHARS)}…` : line
}

/** The first match counts: each of these also claims to be the later ones. */
const BROWSERS = { Edge: /Edg/, Firefox: /Firefox|FxiOS/, Chrome: /Chrom|CriOS/, Safari: /Safari/ }
const SYSTEMS = {
  'a TV': /TV|Tizen|Web0S/,
  Xbox: /Xbox/,
  Android: /Android/,
  iPhone: /iPhone/,
  iPad: /iPad/,
  Windows: /Windows/,
  'a Mac': /Mac/,
  ChromeOS: /CrOS/,
  Linux: /Linux/,
}

export function deviceName(userAgent: string): string {
  const [browser = 'Browser', system] = [BROWSERS, SYSTEMS].map(
    (table) => Object.entries(table).find(([, pattern]) => pattern.test(userAgent))?.[0],
  )
  return system === undefined ? browser : `${browser} on ${system}`
}
