// SPDX-License-Identifier: Apache-2.0
// Port mappings at routers with quirks, in a network with no way out.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { enterOwnNetwork } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import { Router } from '../src/friends/router.ts'
import { machineAddresses } from '../src/network/machine-addresses.ts'
import { openUpnpRouter, type Quirks } from './support/upnp-router.ts'

const skip = enterOwnNetwork(import.meta.url)
const HERE = '192.168.77.10'
const REACHED = { address: '11.0.0.2', pagePort: 443, mediaPort: 8089 }
const HALF_LEASE_MS = 300_000
const NEIGHBOUR = { client: '192.168.77.99', port: '8088', lease: '0' }
const LAN = `ip link add lan type veth peer name other; ip address add ${HERE}/24 dev lan; ip link set other up; ip link set lan up`
if (!skip) {
  execFileSync('sh', ['-ec', LAN])
  await waitFor(() => machineAddresses().includes(HERE), { what: 'the link', deadlineMs: 10_000 })
}

const newRouter = (): Router =>
  new Router({ pagePort: 8088, mediaPort: 8089, prefers443: true, address: () => undefined })

for (const [title, quirks] of Object.entries<Quirks>({
  'other devices answer first': { hasNeighbours: true },
  'the first WAN service is idle': { idleAddress: '' },
  'the first WAN service is idle with an old address': { idleAddress: '11.0.0.99' },
  'renewals are refused with 718': { refusesRenewals: true },
  'renewals are refused, and owners are not told': { refusesRenewals: true, hidesOwners: true },
  'only permanent mappings are granted': { onlyPermanent: true },
})) {
  test(`keeps its ports and leaves none open if ${title}`, { skip }, async (t) => {
    t.mock.timers.enable({ apis: ['Date'] })
    using device = await openUpnpRouter(HERE, quirks)
    const router = newRouter()
    for (let check = 0; check < 3; check++) {
      assert.deepEqual(await router.refresh(), REACHED)
      t.mock.timers.tick(HALF_LEASE_MS)
    }
    assert.deepEqual([device.open.size, router.isPermanent], [2, quirks.onlyPermanent ?? false])
    await router[Symbol.asyncDispose]()
    assert.equal(device.open.size, 0)
  })
}

test('renews at half the lease, and at once if the router has forgotten', { skip }, async (t) => {
  t.mock.timers.enable({ apis: ['Date'] })
  using device = await openUpnpRouter(HERE, { refusesRenewals: true })
  await using router = newRouter()
  const grantsAfter = async (ms: number): Promise<number> => {
    t.mock.timers.tick(ms)
    await router.refresh()
    return device.granted.splice(0).length
  }
  assert.deepEqual([await grantsAfter(0), await grantsAfter(HALF_LEASE_MS - 1), await grantsAfter(1)], [2, 0, 2])
  device.open.clear()
  assert.equal(await grantsAfter(1), 2)
})

test('takes over the mappings of a launcher that has crashed', { skip }, async () => {
  using _device = await openUpnpRouter(HERE, { refusesRenewals: true })
  await newRouter().refresh()
  assert.deepEqual(await newRouter().refresh(), REACHED)
})

test("moves only if another device has the port, and never removes that device's mapping", { skip }, async () => {
  const quirks: Quirks = {}
  using device = await openUpnpRouter(HERE, quirks)
  const router = newRouter()
  await router.refresh()
  device.open.clear()
  quirks.isFailing = true
  await assert.rejects(router.refresh(), /refuses port 443 \(UPnP error 501\)/)
  device.open.set('443/TCP', NEIGHBOUR)
  assert.equal((await router.refresh()).pagePort, 8088)
  device.open.set('8089/UDP', NEIGHBOUR)
  await router[Symbol.asyncDispose]()
  assert.deepEqual([...device.open.keys()], ['443/TCP', '8089/UDP'])
})

test('maps a pair under one number that is free for TCP and UDP, keeps it, and closes it', { skip }, async () => {
  using device = await openUpnpRouter(HERE)
  const router = Object.assign(newRouter(), { pair: { inside: 47_989 } })
  device.open.set('47989/UDP', NEIGHBOUR)
  await router.refresh()
  device.open.delete('47989/UDP')
  await router.refresh()
  assert.equal(router.pair.outside, 47_999)
  assert.deepEqual([...device.open.keys()], ['443/TCP', '8089/UDP', '47999/TCP', '47999/UDP'])
  await router[Symbol.asyncDispose]()
  assert.equal(device.open.size, 0)
})

test("a refused pair leaves the relay's ports open, and is tried again", { skip }, async () => {
  using device = await openUpnpRouter(HERE)
  await using router = Object.assign(newRouter(), { pair: { inside: 47_989 } })
  for (const port of [47_989, 47_999, 48_009, 48_019]) device.open.set(`${port}/UDP`, NEIGHBOUR)
  assert.deepEqual(await router.refresh(), REACHED)
  assert.match(router.pair.problem ?? '', /refuses port/)
  assert.equal(device.open.size, 6)
  device.open.delete('47989/UDP')
  await router.refresh()
  assert.deepEqual(router.pair, { inside: 47_989, outside: 47_989, problem: undefined })
})
