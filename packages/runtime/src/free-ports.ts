// SPDX-License-Identifier: Apache-2.0
// Ports for servers that have to be told theirs. They lie below those that the kernel gives to outgoing connections: one of
// these would take such a port between our look and the server's start, or while the server starts again.

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { tryLock } from './process/lock.ts'

/**
 * Below the node ports of Kubernetes and the kernel's `ip_local_port_range`, and above 10080, which is the highest port
 * that browsers and `fetch` refuse.
 */
const FIRST = 10_100
const COUNT = 19_900
const PORTS_PER_LOCK = 20

/** Where this process looks next. It does not look twice at a port. */
let offset = Math.floor(Math.random() * COUNT)
const locks = new Map<number, Promise<AsyncDisposable | undefined>>()

/** The first of `count` ports in a row that nobody on 127.0.0.1 listens on, over TCP or UDP. */
export async function freePorts(count = 1): Promise<number> {
  for (let looked = 0; looked < COUNT; looked += count) {
    if (offset + count > COUNT) offset = 0
    const first = FIRST + offset
    offset += count
    const free = await Promise.all(Array.from({ length: count }, async (_, i) => await isFree(first + i)))
    if (free.every(Boolean)) return first
  }
  throw new Error(`no ${count} free ports in a row from ${FIRST} to ${FIRST + COUNT - 1}`)
}

/** A port looks free until its server starts, so a process locks each block that it takes ports from, until it exits. */
async function isOurs(port: number): Promise<boolean> {
  const block = port - (port % PORTS_PER_LOCK)
  if (!locks.has(block)) locks.set(block, tryLock(`ports-${block}`))
  return (await locks.get(block)) !== undefined
}

async function isFree(port: number): Promise<boolean> {
  if (!(await isOurs(port))) return false
  const tcp = createServer().listen(port, '127.0.0.1')
  const udp = createSocket('udp4')
  udp.bind(port, '127.0.0.1')
  const [overTcp, overUdp] = await Promise.allSettled([once(tcp, 'listening'), once(udp, 'listening')])
  if (overTcp.status === 'fulfilled') await new Promise((closed) => tcp.close(closed))
  udp.close()
  return overTcp.status === 'fulfilled' && overUdp.status === 'fulfilled'
}
