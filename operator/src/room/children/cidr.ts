// SPDX-License-Identifier: Apache-2.0
// Networks in the form that strict CIDR validation accepts (KEP-4858): no bits set after the prefix. Pure.

import { isIPv4, isIPv6 } from 'node:net'

/** `203.0.113.7/24` as `203.0.113.0/24`. Invalid text is returned as it is, so that the API server's refusal quotes it. */
export function maskedCidr(cidr: string): string {
  const [, address = '', length = ''] = /^([\da-f.:]+)\/(\d+)$/i.exec(cidr) ?? []
  const prefix = Number(length)
  if (isIPv4(address) && prefix <= 32) return `${masked(address.split('.').map(Number), 8, prefix).join('.')}/${prefix}`
  if (!isIPv6(address) || prefix > 128) return cidr
  const groups = masked(groupsOf(address), 16, prefix).map((group) => group.toString(16))
  return `${canonical(groups.join(':'))}/${prefix}`
}

function masked(groups: readonly number[], groupBits: number, prefix: number): number[] {
  return groups.map((group, index) => {
    const hostBits = Math.min(groupBits, Math.max(0, (index + 1) * groupBits - prefix))
    return (group >> hostBits) << hostBits
  })
}

/** The eight groups of an IPv6 address. */
function groupsOf(address: string): number[] {
  const [head = [], tail = []] = canonical(address)
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':')))
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0')
  return [...head, ...zeros, ...tail].map((group) => Number.parseInt(group, 16))
}

/** The text form of RFC 5952, which URLs use too. */
function canonical(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1)
}
