// SPDX-License-Identifier: Apache-2.0
// Which of a machine's addresses other devices of its network can reach. Pure.

import type { NetworkInterfaceInfo } from 'node:os'

/** Interfaces of container engines and virtual machines: nobody outside this machine is behind them. */
const VIRTUAL = /^(docker|br-|veth|virbr|cni|flannel|cali|podman|lxc|vmnet|vboxnet)/
/** Ways to other networks: who sits beside this machine comes by another one. */
const TUNNEL = /^(tun|tap|wg|ppp|tailscale|zt|nordlynx|proton)/

/** Tables of routes, as /proc/net/route and /proc/net/ipv6_route have them. */
export interface Routes {
  ipv4: string
  ipv6: string
}

/**
 * Addresses of the machine, the likeliest first: those of IPv6 only where there is no other, since nobody likes to type them.
 * @param interfaces what `os.networkInterfaces()` returns
 */
export function lanAddresses(
  interfaces: Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>,
  routes: Routes,
): string[] {
  const leading = defaultRouteInterfaces(routes)
  // Routers and people's own bridges are called like those of container engines.
  const rank = (name: string): number => (TUNNEL.test(name) ? 2 : leading.includes(name) ? 0 : 1)
  const infos = Object.entries(interfaces)
    .filter(([name]) => leading.includes(name) || !VIRTUAL.test(name))
    .toSorted(([a], [b]) => rank(a) - rank(b))
    .flatMap(([, own = []]) => own)
    .filter(({ internal, address }) => !internal && !/^(169\.254\.|fe[89ab])/i.test(address))
  const of = (wanted: string): string[] => infos.filter(({ family }) => family === wanted).map(({ address }) => address)
  const ipv4 = of('IPv4')
  return ipv4.length > 0 ? ipv4 : of('IPv6')
}

/** Names of the interfaces with a default route. */
function defaultRouteInterfaces({ ipv4, ipv6 }: Routes): string[] {
  const fields = (table: string): string[][] => table.split('\n').map((line) => line.trim().split(/\s+/))
  return [
    ...fields(ipv4)
      .filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000')
      .map(([name = '']) => name),
    ...fields(ipv6)
      .filter(([destination, length]) => /^0{32}$/.test(destination ?? '') && length === '00')
      .map((row) => row.at(-1) ?? '')
      // Where there is no way out, its table says so with a route of the machine to itself.
      .filter((name) => name !== 'lo'),
  ]
}
