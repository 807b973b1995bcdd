// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MESH_TOPICS } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { NO_FAULTS, SimulatedNetwork } from '../../../test/mesh/network.ts'
import { SeededRandom } from '../../../test/mesh/random.ts'
import { SimulatedRelays } from '../../../test/mesh/relays.ts'
import { VirtualTime } from '../../../test/mesh/virtual-time.ts'
import { MEMORY_MS, UPDATE_RATE, TTL_MS } from './bounds.ts'

const STATUS = { state: 'live', public: true, players: 1, spectators: 0 } as const
const REPORT = {
  publicUrl: 'https://a.example.org',
  runnerUrl: '',
  draining: true,
  packetsPerSecond: 5,
  packetBudget: 9,
}

/** Relays a, b and c, connected and quiet. */
async function makeMesh() {
  const time = new VirtualTime()
  const network = new SimulatedNetwork(time, new SeededRandom(1), [1, 5])
  const relays = new SimulatedRelays(network, false, createLogger('directory', 'silent'))
  const [a, b, c] = [relays.start('a'), relays.start('b'), relays.start('c')]
  await time.pass(2_000)
  const ownerOf = (room: string) => [a, b, c].map(({ directory }) => directory.ownerOf(room)?.owner)
  return { time, network, relays, a, b, c, ownerOf }
}

test('a room is known everywhere as soon as it is claimed, changed or released', async () => {
  const { time, a, b, ownerOf } = await makeMesh()
  const reported: string[] = []
  b.directory.onChange((room) => reported.push(room))
  a.directory.claim('ann', { uid: 'u', epoch: 3 })
  a.directory.update('ann', STATUS)
  await time.pass(60)
  assert.deepEqual(b.directory.ownerOf('ann'), { room: 'ann', owner: 'a', uid: 'u', epoch: 3, seq: 0, ...STATUS })
  a.directory.release('ann')
  await time.pass(60)
  assert.deepEqual(ownerOf('ann'), [undefined, undefined, undefined])
  assert.deepEqual(reported, ['ann', 'ann'])
})

test('figures say how large the directory is, and for how long some relay’s rooms were not what it told', async () => {
  const { time, network, a, b } = await makeMesh()
  assert.deepEqual(b.directory.stats(), { rooms: 0, relays: 2, behind: 0, behindMs: 0 })
  network.faults = { ...NO_FAULTS, lost: 1 }
  a.directory.claim('ann', { uid: 'u', epoch: 3 })
  await time.pass(60)
  network.faults = NO_FAULTS
  let longestMs = 0
  for (let i = 0; i < 300; i++) {
    await time.pass(10)
    longestMs = Math.max(longestMs, b.directory.stats().behindMs)
  }
  assert.ok(longestMs > 0 && longestMs < 1_100, `${longestMs} ms, and not until the next beat`)
  assert.deepEqual(b.directory.stats(), { rooms: 1, relays: 2, behind: 0, behindMs: 0 })
})

test('claiming a room again that we have changes nothing, claiming it back from another relay does', async () => {
  const { time, a, b, ownerOf } = await makeMesh()
  a.directory.claim('ann', { uid: 'u', epoch: 3 })
  a.directory.claim('ann', { uid: 'u', epoch: 3 })
  assert.equal(a.directory.ownerOf('ann')?.seq, 0)
  await time.pass(60)
  b.directory.claim('ann', { uid: 'u', epoch: 3 })
  await time.pass(60)
  assert.deepEqual(ownerOf('ann'), ['b', 'b', 'b'])
  a.directory.claim('ann', { uid: 'u', epoch: 3 })
  await time.pass(60)
  assert.deepEqual(ownerOf('ann'), ['a', 'a', 'a'])
})

test('the rooms of a relay that says goodbye are nobody’s at once, those of a dead one after the TTL', async () => {
  const { time, relays, a, b, c } = await makeMesh()
  a.directory.claim('ann', { uid: 'u', epoch: 0 })
  b.directory.claim('bob', { uid: 'u', epoch: 0 })
  await time.pass(60)
  await relays.stop(a)
  await time.pass(10)
  assert.deepEqual(
    c.directory.rooms().map(({ room }) => room),
    ['bob'],
  )
  assert.deepEqual(
    c.directory.relays().map(({ relay }) => relay),
    ['b'],
  )
  relays.crash(b)
  await time.pass(TTL_MS - 1_200)
  assert.equal(c.directory.ownerOf('bob')?.owner, 'b')
  await time.pass(1_300)
  assert.deepEqual(c.directory.rooms(), [])
})

test('a relay whose gossip does not arrive, but that answers, keeps its rooms', async () => {
  const { time, network, a, ownerOf } = await makeMesh()
  a.directory.claim('ann', { uid: 'u', epoch: 0 })
  await time.pass(60)
  network.faults = { lost: 1, doubled: 0, late: 0, repeated: 0 }
  for (let i = 0; i < 30; i++) {
    await time.pass(TTL_MS / 10)
    assert.deepEqual(ownerOf('ann'), ['a', 'a', 'a'])
  }
})

test('epochs of dead relays and of former lives are remembered for a while', async () => {
  const { time, relays, a, b } = await makeMesh()
  a.directory.claim('ann', { uid: 'u', epoch: 4 })
  await time.pass(60)
  relays.crash(a)
  relays.start('a')
  await time.pass(2_000)
  assert.equal(b.directory.ownerOf('ann'), undefined)
  assert.equal(b.directory.highestEpoch('ann', 'u'), 4)
  assert.equal(b.directory.highestEpoch('ann', 'another'), -1)
  await time.pass(MEMORY_MS + TTL_MS)
  assert.equal(b.directory.highestEpoch('ann', 'u'), -1)
})

test('what a dead relay signed, said again by somebody, brings nothing back', async () => {
  const { time, network, relays, a, b } = await makeMesh()
  const said: Uint8Array[] = []
  const publish = a.host.publish.bind(a.host)
  a.host.publish = (topic, data) => {
    said.push(data)
    publish(topic, data)
  }
  a.directory.claim('ann', { uid: 'u', epoch: 4 })
  await time.pass(3_000)
  relays.crash(a)
  for (let i = 0; i < 40; i++) {
    for (const data of said) network.host('b')?.hear('a', MESH_TOPICS.rooms, data)
    await time.pass(TTL_MS / 20)
  }
  assert.ok(said.length >= 3)
  assert.equal(b.directory.ownerOf('ann'), undefined)
})

test('viewers who come and go cost a message no more often than every second beat', async () => {
  const { time, a, b } = await makeMesh()
  a.directory.claim('ann', { uid: 'u', epoch: 0 })
  await time.pass(100)
  const sizes: number[] = []
  const publish = a.host.publish.bind(a.host)
  a.host.publish = (topic, data) => {
    sizes.push(data.length)
    publish(topic, data)
  }
  for (let i = 1; i <= 200; i++) {
    a.directory.update('ann', { ...STATUS, state: 'waiting', public: false, spectators: i })
    await time.pass(50)
  }
  assert.ok(sizes.length <= 14, `${sizes.length} messages in 10 s`)
  assert.ok(sizes.filter((size) => size > 150).length <= 7, sizes.join(' '))
  await time.pass(2_100)
  assert.equal(b.directory.ownerOf('ann')?.spectators, 200)
})

test('relays show what they report of themselves', async () => {
  const { time, a, b } = await makeMesh()
  a.directory.report(REPORT)
  await time.pass(1_100)
  const [first, second] = b.directory.relays().toSorted((x, y) => x.relay.localeCompare(y.relay))
  assert.deepEqual(first, { relay: 'a', ...REPORT })
  assert.equal(second?.publicUrl, '')
})

test('a member that sends nonsense, or too much, is refused and harms nobody', async () => {
  const { time, network, a, b } = await makeMesh()
  const refused: boolean[] = []
  const subscribe = (data: Uint8Array) => network.host('b')?.hear('a', MESH_TOPICS.rooms, data)
  const texts = ['', '{', 'null', '[]', '{"life":1}', '{"life":-1,"beat":0,"base":0,"version":0,"rooms":[{}]}']
  for (const text of texts) subscribe(Buffer.from(text))
  subscribe(new Uint8Array(65_537))
  const stream = await openStream()
  stream.onClosed(() => refused.push(true))
  stream.send({ since: 'yesterday' })
  await time.pass(50)
  assert.deepEqual(refused, [true])
  for (let i = 0; i < 2 * UPDATE_RATE.burst; i++) subscribe(Buffer.from('{}'))
  a.directory.claim('ann', { uid: 'u', epoch: 0 })
  await time.pass(8_000)
  assert.equal(b.directory.ownerOf('ann')?.owner, 'a')

  async function openStream() {
    const opening = a.host.open('b', '/nestri-relay/dir-sync/1.0.0', new AbortController().signal)
    await time.pass(50)
    return await opening
  }
})

test('a handler that throws keeps nobody from hearing of a room', async () => {
  const { time, a, b } = await makeMesh()
  const heard: string[] = []
  b.directory.onChange(() => {
    throw new Error('meant to')
  })
  b.directory.onChange((room) => heard.push(room))
  a.directory.claim('ann', { uid: 'u', epoch: 0 })
  await time.pass(60)
  assert.deepEqual(heard, ['ann'])
})
