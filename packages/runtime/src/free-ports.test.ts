// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { test } from 'node:test'
import { freePorts } from './free-ports.ts'

test('no port is given twice, or while somebody listens on it over TCP or UDP', async () => {
  const before = await freePorts()
  // In the first two places that are looked at next.
  const tcp = createServer().listen(before + 1, '127.0.0.1')
  const udp = createSocket('udp4')
  udp.bind(before + 4, '127.0.0.1')
  await Promise.all([once(tcp, 'listening'), once(udp, 'listening')])
  try {
    const given = await Promise.all([freePorts(2), freePorts(2), freePorts(2)])
    const ports = given.flatMap((first) => [first, first + 1])
    assert.equal(new Set(ports).size, 6)
    assert.deepEqual(
      ports.filter((port) => port === before + 1 || port === before + 4),
      [],
    )
  } finally {
    tcp.close()
    udp.close()
  }
})

test('two processes that start at the same port get different ones, before either listens', async (t) => {
  t.mock.method(Math, 'random', () => 0.5)
  const ports: number[] = []
  // Each copy of the module has its own state, as a process has.
  for (const copy of ['first', 'second']) {
    const other = (await import(`./free-ports.ts?${copy}`)) as { freePorts: typeof freePorts }
    for (let round = 0; round < 20; round++) {
      const first = await other.freePorts(6)
      ports.push(...Array.from({ length: 6 }, (_, i) => first + i))
    }
  }
  assert.equal(new Set(ports).size, 240)
})

test('fetch accepts the lowest ports that are given', async (t) => {
  t.mock.method(Math, 'random', () => 0)
  const copy = 'lowest'
  const lowest = (await import(`./free-ports.ts?${copy}`)) as { freePorts: typeof freePorts }
  const first = await lowest.freePorts(100)
  for (let port = first; port < first + 100; port++)
    await assert.rejects(fetch(`http://127.0.0.1:${port}`), ({ cause }: Error) => /ECONNREFUSED/.test(String(cause)))
})
