// SPDX-License-Identifier: Apache-2.0
// How `/portal/` gets from a relay to the portal. The portal opens a WebSocket with an operator token, and the relay
// speaks HTTP/2 inside it, as the client (ADR 22).

export const PORTAL_PATH = '/portal/'
export const TUNNEL_PATH = '/api/portal'
/** Both ends ping this often, and give up after three periods without a pong. */
export const TUNNEL_PING_MS = 5_000
/** HTTP/2's window for the connection. Its default of 64 KiB would load covers at one per round trip. */
export const TUNNEL_WINDOW_BYTES = 1024 * 1024
export const MAX_TUNNEL_MESSAGE_BYTES = 4 * TUNNEL_WINDOW_BYTES

/** The relay sets these two, whatever a client sends: its IP address, and the origin at which it reached the relay. */
export const ADDRESS_HEADER = 'nestri-address'
export const ORIGIN_HEADER = 'nestri-origin'
