// SPDX-License-Identifier: Apache-2.0
// Looks for Moonlight hosts by mDNS, as an app does, and prints `ADDRESS:PORT` for each complete answer.

import { createRequire } from 'node:module'

interface DnsRecord {
  name: string
  type: string
  data: unknown
}

interface Mdns {
  query: (name: string, type: string) => void
  on: (event: 'response', listener: (packet: Record<'answers' | 'additionals', DnsRecord[]>) => void) => void
}

const SERVICE = '_nvstream._tcp.local'
// Another implementation than the one that announces. It comes with the relay's libp2p.
const mdns = (createRequire(import.meta.url)('multicast-dns') as () => Mdns)()

mdns.on('response', ({ answers, additionals }) => {
  const find = (type: string, name: unknown): unknown =>
    [...answers, ...additionals].find((record) => record.type === type && record.name === name)?.data
  const instance = find('PTR', SERVICE)
  const server = find('SRV', instance) as { target: string; port: number } | undefined
  const address = find('A', server?.target)
  if (typeof address === 'string' && find('TXT', instance) !== undefined) console.log(`${address}:${server?.port}`)
})
setInterval(() => mdns.query(SERVICE, 'PTR'), 1_000)
