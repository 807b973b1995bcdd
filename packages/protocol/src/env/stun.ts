// SPDX-License-Identifier: Apache-2.0
// The form of STUN_SERVER, which relays and runners both read.

/** A number alone is a port without a host. */
export const STUN_SERVER: RegExp = /^(stun:)?(\/\/)?([^\s/:]+:\d{1,5}|(?!\d+$)[0-9A-Za-z][0-9A-Za-z.-]*)$/
/** RFC 8489, section 8. */
export const STUN_PORT = 3478

export function withDefaultPort(server: string): string {
  return /:\d+$/.test(server) ? server : `${server}:${STUN_PORT}`
}
