// SPDX-License-Identifier: Apache-2.0
// The Origin check for browser requests. Pure. Other clients send no Origin and pass: the check protects users from
// cross-site requests, while tokens protect the relay.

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
