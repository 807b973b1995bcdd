// SPDX-License-Identifier: Apache-2.0
// Groups addresses by who holds them, because one IPv6 customer has billions.

import { isIPv6 } from 'node:net'

const GROUPS = 8
const GROUP_BITS = 16

/** The same text for all IPv6 addresses with one prefix: 64 bits are a LAN, 48 a site. Other addresses stay as they are. */
export function networkOf(address: string, prefixBits: 48 | 64 = 64): string {
  if (!isIPv6(address)) return address
  const canonical = new URL(`http://[${address.replace(/%.*/, '')}]`).hostname.slice(1, -1)
  const [head = [], tail = []] = canonical.split('::').map((part) => part.split(':').filter(Boolean))
  const groups = [...head, ...Array<string>(GROUPS - head.length - tail.length).fill('0'), ...tail]
  return `${groups.slice(0, prefixBits / GROUP_BITS).join(':')}::/${prefixBits}`
}
