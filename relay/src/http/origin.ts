// SPDX-License-Identifier: Apache-2.0
// The Origin check for browser requests. Pure. Other clients send no Origin and pass: the check protects users from
// cross-site requests, while tokens protect the relay.

import type { IncomingMessage } from 'node:http'

/**
 * Whether a request with this `Origin` (RFC 6454) may be served: the relay's own page, or an allowed one.
 * @param host the request's Host header, with its port
 */
export function isAllowedOrigin(
  origin: string | undefined,
  host: string | undefined,
  allowed: readonly string[],
): boolean {
  if (origin === undefined) return true
  if (allowed.includes(origin)) return true
  const match = /^https?:\/\/([^/]+)$/.exec(origin)
  return match !== null && host !== undefined && match[1]?.toLowerCase() === host.toLowerCase()
}

/**
 * The origin at which a client has reached this relay, also through a proxy that ends TLS. A page of another origin can
 * set none of the headers that this relies on.
 */
export function ownOrigin({ headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>, publicUrl: string): string {
  const { origin, host = '' } = headers
  if (publicUrl !== '' && origin === publicUrl) return publicUrl
  const secure = URL.parse(`https://${host}`)?.origin ?? ''
  const isSecure =
    'encrypted' in socket || headers['x-forwarded-proto'] === 'https' || [origin, publicUrl].includes(secure)
  return isSecure ? secure : (URL.parse(`http://${host}`)?.origin ?? '')
}
