// SPDX-License-Identifier: Apache-2.0
// Writes the SDP fragment that answers an ICE restart over HTTP (RFC 8840). Trickled candidates are ignored, because
// the relay is ICE-lite and only responds to connectivity checks.

import type { TransportDescription } from '../sfu/media-types.ts'
import { iceLines } from './transport.ts'

/** Media type of a fragment. */
export const FRAGMENT_TYPE = 'application/trickle-ice-sdpfrag'

/** The entity tag (RFC 9110 §8.8.3) that stands for a transport's ICE session. */
export function iceTag({ usernameFragment }: TransportDescription): string {
  return `"${usernameFragment}"`
}

/**
 * New credentials and all candidates after a restart, in the first section, which stands for the bundle.
 * @param answer the session description that was answered before: it has the section
 */
export function writeFragment(transport: TransportDescription, answer: string): string {
  const lines = answer.split('\r\n')
  const bundle = lines.find((line) => line.startsWith('a=group:BUNDLE')) ?? ''
  const mid = bundle.split(' ')[1] ?? '0'
  const at = lines.indexOf(`a=mid:${mid}`)
  const section = lines.findLast((line, index) => index < at && line.startsWith('m=')) ?? ''
  return `${['a=ice-lite', bundle, section, `a=mid:${mid}`, ...iceLines(transport)].join('\r\n')}\r\n`
}
