// SPDX-License-Identifier: Apache-2.0
// What an IP address says by itself: whether the internet knows it, and which networks it is in.

import { BlockList, isIP, isIPv4 } from 'node:net'

/** Networks whose addresses mean something else everywhere: RFC 1122, 1918, 3927, 4193, 4291 and 6598. */
const PRIVATE_NETWORKS: readonly (readonly [text: string, addresses: BlockList])[] = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '::/127',
  'fc00::/7',
  'fe80::/10',
].map((text) => [text, networkList([text])])

/** An address of IPv4 as such: sockets for both families write `::ffff:` before it. */
export function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/i, '')
}

/** The private network that an address is in, e.g. `10.0.0.0/8`; undefined = none. */
export function privateNetworkOf(address: string): string | undefined {
  return PRIVATE_NETWORKS.find(([, addresses]) => isInNetworks(addresses, address))?.[0]
}

/**
 * Addresses and networks (`192.0.2.7`, `10.0.0.0/8`, `2001:db8::/32`) as one list.
 * @throws {RangeError} whose message is the first text that is neither
 */
export function networkList(texts: readonly string[]): BlockList {
  const list = new BlockList()
  for (const text of texts) {
    const [, address = '', bits] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? []
    const family = isIP(address)
    const most = family === 4 ? 32 : 128
    const prefix = bits === undefined ? most : Number(bits)
    if (family === 0 || prefix > most) throw new RangeError(text)
    list.addSubnet(address, prefix, family === 4 ? 'ipv4' : 'ipv6')
  }
  return list
}

/** Whether an address is in a list; what is no address is in none. */
export function isInNetworks(list: BlockList, address: string): boolean {
  const plain = plainAddress(address)
  return isIP(plain) !== 0 && list.check(plain, isIPv4(plain) ? 'ipv4' : 'ipv6')
}
