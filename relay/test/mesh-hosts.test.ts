// SPDX-License-Identifier: Apache-2.0
// Relays on hosts of their own: behind routers with NAT, on one network, and with cables that somebody pulls out.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { enterOwnNetwork, type TestHost, TestNetwork } from '@nestri/cluster'
import { pause } from '@nestri/runtime'
import { inviteClaims, makeKeys, type RelayProcess, runnerClaims, startRelay, type TestKeys } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { drive } from './support/driving.ts'
import { untilWhole } from './support/mesh.ts'
import { aFolder } from './support/mesh-node.ts'
import { startPublisher } from './support/publisher.ts'

const skip = enterOwnNetwork(import.meta.url)
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1' }
const LONG = process.env['NESTRI_TEST_LONG'] === '1'

interface Place {
  host: TestHost
  keys?: TestKeys | undefined
  env?: Readonly<Record<string, string>>
}

async function relayAt({ host, keys, env = {} }: Place): Promise<RelayProcess> {
  return await startRelay({ ...MESH, ...env }, undefined, keys, host)
}

/** Two relays in homes with NAT, and a third one that everybody reaches. */
async function twoHomes(scramble: boolean): Promise<AsyncDisposable & { homes: [RelayProcess, RelayProcess] }> {
  await using stack = new AsyncDisposableStack()
  const network = stack.use(new TestNetwork())
  const street = await network.segment('203.0.113')
  const hub = stack.use(await relayAt({ host: await network.host({ at: [[street, 10]] }) }))
  const env = { NESTRI_MESH_PEERS: `203.0.113.10:${hub.port}` }
  const start = async (number: number): Promise<RelayProcess> => {
    const home = await network.segment(`10.1.${number}`)
    await network.router(home, street, number, scramble)
    const host = await network.host({ at: [[home, 2]], gateway: `10.1.${number}.1` })
    return stack.use(await relayAt({ host, keys: hub.keys, env }))
  }
  const homes = await Promise.all([start(1), start(2)])
  await untilWhole([hub, ...homes])
  const all = stack.move()
  return { homes, [Symbol.asyncDispose]: async () => await all.disposeAsync() }
}

test('a room of a relay behind a NAT is played at one behind another NAT, without any open port', {
  skip,
}, async () => {
  await using net = await twoHomes(false)
  const [a, b] = net.homes
  using publisher = startPublisher({ url: a.url, room: 'demo', token: await a.keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({ url: b.url, room: 'demo', token: await a.keys.sign(inviteClaims('demo', 'player')) })
  await viewer.playing(30, 20_000).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${[a, b].map(({ log }) => log.slice(-15).join('\n')).join('\n\n')}`)
  })
  await viewer.message('seats', (message) => message.seats[0]?.connected === true)
  await drive(viewer, publisher)
})

test('where NATs let nobody through relays talk over a third one, and viewers are told why there is no picture', {
  skip,
}, async () => {
  await using net = await twoHomes(true)
  const [a, b] = net.homes
  using publisher = startPublisher({ url: a.url, room: 'demo', token: await a.keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({ url: b.url, room: 'demo', token: await a.keys.sign(inviteClaims('demo', 'player')) })
  const isNotified = ({ state, reason }: { state: string; reason: string }): boolean =>
    state === 'waiting' && reason.includes('only through a third one, which carries no media')
  await viewer.message('room-state', isNotified, 10_000)
  assert.ok(b.log.some((line) => line.includes('ERR_MESH_PATH')))
  assert.equal(viewer.socket.readyState, 1, 'it may stay until there is a way')
  using late = new TestViewer({ url: b.url, room: 'demo', token: await a.keys.sign(inviteClaims('demo', 'spectator')) })
  await late.message('room-state', isNotified, 10_000)
  assert.equal(viewer.videoPackets, 0)
})

test('relays of one network find each other without being told', { skip }, async () => {
  await using network = new TestNetwork()
  const lan = await network.segment('192.168.7')
  const env = { NESTRI_MESH_MDNS: 'true' }
  const place = async (number: number): Promise<TestHost> =>
    await network.host({ at: [[lan, number]], gateway: '192.168.7.250' })
  await using first = await relayAt({ host: await place(1), env })
  const { keys } = first
  await using second = await relayAt({ host: await place(2), keys, env })
  await using third = await relayAt({ host: await place(3), keys, env })
  await untilWhole([first, second, third])
})

test('relays that were all stopped find each other again by what they remember alone', { skip }, async () => {
  await using network = new TestNetwork()
  const lan = await network.segment('192.168.7')
  await using stack = new AsyncDisposableStack()
  const keys = await makeKeys(stack.use(await aFolder()).path)
  const places = await Promise.all(
    [1, 2, 3].map(async (number) => {
      const host = await network.host({ at: [[lan, number]] })
      return { host, folder: stack.use(await aFolder()).path }
    }),
  )
  const run = async (env: Readonly<Record<string, string>>): Promise<void> => {
    await using running = new AsyncDisposableStack()
    const start = async ({ host, folder }: (typeof places)[number]): Promise<RelayProcess> =>
      running.use(await relayAt({ host, keys, env: { ...env, PERSIST_DIR: folder } }))
    await untilWhole(await Promise.all(places.map(start)))
  }
  await run({ NESTRI_MESH_PEERS: '192.168.7.1:8088' })
  await run({})
})

test('viewers are told at once of a cut cable between relays; once it is whole their picture and seat are back', {
  skip,
}, async (t) => {
  await using network = new TestNetwork()
  const [here, there] = [await network.segment('10.1.1'), await network.segment('10.1.2')]
  const between = await network.segment('10.1.3', false)
  const host = await network.host({
    at: [
      [here, 1],
      [between, 1],
    ],
  })
  const other = await network.host({
    at: [
      [there, 1],
      [between, 2],
    ],
  })
  await using a = await relayAt({ host })
  const { keys } = a
  await using b = await relayAt({ host: other, keys, env: { NESTRI_MESH_PEERS: `10.1.3.1:${a.port}` } })
  await untilWhole([a, b])
  using publisher = startPublisher({ url: a.url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({ url: b.url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
  await viewer.playing()
  const { seats } = await viewer.message('seats', (message) => message.seats[0]?.connected === true)
  for (const cutMs of LONG ? [0, 10_000] : [0]) {
    viewer.messages.length = 0
    await host.plug(between, false)
    const cutAtMs = performance.now()
    await viewer.message('room-state', ({ state }) => state === 'waiting')
    t.diagnostic(`viewers told after ${Math.round(performance.now() - cutAtMs)} ms`)
    await pause(cutMs)
    await host.plug(between, true)
    const wholeAtMs = performance.now()
    await viewer.playing(30, 30_000)
    t.diagnostic(`picture back ${Math.round(performance.now() - wholeAtMs)} ms after the cable`)
    const now = await viewer.message('seats', (message) => message.seats[0]?.connected === true)
    assert.equal(now.seats[0]?.holder, seats[0]?.holder)
  }
})
