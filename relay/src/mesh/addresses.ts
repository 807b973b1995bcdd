// SPDX-License-Identifier: Apache-2.0
// Builds libp2p addresses (multiaddrs) of relays from settings and from this relay's own addresses. Pure.

import { isIPv4, isIPv6 } from 'node:net'
import type { Exposure } from '../exposure/exposure.ts'

/** The multiaddr of `HOST:PORT`; what is one already stays. */
export function toMultiaddr(endpoint: string): string {
  if (endpoint.startsWith('/')) return endpoint
  const at = endpoint.lastIndexOf(':')
  return tcpAddress(endpoint.slice(0, at).replace(/^\[(.*)\]$/, '$1'), Number(endpoint.slice(at + 1)))
}

/** The multiaddr of a TCP port. `host` is an IP address or a name. */
export function tcpAddress(host: string, port: number): string {
  const kind = isIPv4(host) ? 'ip4' : isIPv6(host) ? 'ip6' : 'dns'
  return `/${kind}/${host}/tcp/${port}`
}

export interface OwnEndpoints {
  /** Our port, as we see it. */
  port: number
  /** Our own addresses that may be announced, best first. */
  addresses: readonly string[]
  /** Address that we listen on; empty = all. */
  listenAddress: string
  exposure: Exposure
}

/**
 * Where other relays are told to find us, best first: from outside with the numbers that our ports have there, then as we
 * see ourselves. Loopback only where we listen on nothing else: for another machine it would be that machine.
 */
export function announcedEndpoints({ port, addresses, listenAddress, exposure }: OwnEndpoints): string[] {
  const outside = exposure.addresses.map((address) => tcpAddress(address, exposure.ports.get(port) ?? port))
  const own = addresses
    .filter((address) => !isLoopback(address) || isLoopback(listenAddress))
    .map((address) => tcpAddress(address, port))
  return [...new Set([...outside, ...own])]
}

/** The name in an address that can be looked up and dialled by number; with TLS the name itself is needed. */
export function nameToLookUp(address: string): string | undefined {
  return /\/(tls|wss)\b/.test(address) ? undefined : /^\/dns[46]?\/([^/]+)\//.exec(address)?.[1]
}

/** `address` with its name replaced by an IP address of it. */
export function withAddress(address: string, ip: string): string {
  return address.replace(/^\/dns[46]?\/[^/]+\//, `/${isIPv6(ip) ? 'ip6' : 'ip4'}/${ip}/`)
}

/** `address` with the relay that must be there. */
export function withPeer(address: string, peer: string | undefined): string {
  return peer === undefined || address.endsWith(`/p2p/${peer}`) ? address : `${address}/p2p/${peer}`
}

/** The relay that a multiaddr leads to, where it says so. */
export function peerOf(address: string): string | undefined {
  return /\/p2p\/([0-9A-Za-z]+)$/.exec(address)?.[1]
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1'
}
