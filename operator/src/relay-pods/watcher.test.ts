// SPDX-License-Identifier: Apache-2.0
// The watches on relay pods against a real HTTP server that cuts, babbles, refuses and falls silent.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger, waitFor } from '@nestri/runtime'
import { TestCache } from '../../test/support/cache.ts'
import { aPodInfo, aRelayPod } from '../../test/support/relay-fixtures.ts'
import { RelayServer } from '../../test/support/relay-server.ts'
import { aRoomInfo } from '../../test/support/room-fixtures.ts'
import { resources } from '../kube/objects.ts'
import type { Pod } from '../kube/objects.ts'
import { createRelayWatcher } from './watcher.ts'
import type { RelayWatcher, RelayWatcherOptions } from './watcher.ts'

interface World extends AsyncDisposable {
  relay: RelayServer
  pods: TestCache<Pod>
  watcher: RelayWatcher
  /** Names of rooms that were told of, in order. */
  changed: string[]
}

const ROOM = 'play.doom'
const REF = { namespace: 'play', relay: 'main', pod: 'main-0' }

function podAt(ordinal: number, port: number): Pod {
  return aRelayPod(ordinal, {
    spec: { containers: [{ name: 'relay', ports: [{ name: 'endpoint', containerPort: port }] }] },
    status: { podIP: '127.0.0.1' },
  })
}

async function aWorld(options: Partial<RelayWatcherOptions> = {}): Promise<World> {
  const relay = await RelayServer.start()
  const pods = new TestCache(resources.pods)
  let tokens = 0
  const watcher = createRelayWatcher({
    pods,
    signerOf: () => Promise.resolve(() => Promise.resolve(`token-${++tokens}`)),
    log: createLogger('test', 'silent'),
    backoff: { baseMs: 5, maxMs: 20 },
    ...options,
  })
  const changed: string[] = []
  watcher.onChange((room) => changed.push(room))
  const aborter = new AbortController()
  pods.set(podAt(0, relay.port))
  const running = watcher.run(aborter.signal)
  return {
    relay,
    pods,
    watcher,
    changed,
    [Symbol.asyncDispose]: async () => {
      aborter.abort(new Error('the test ends'))
      await running
      await relay[Symbol.asyncDispose]()
    },
  }
}

async function until(what: string, condition: () => boolean): Promise<void> {
  await waitFor(condition, { what, deadlineMs: 20_000, everyMs: 5 })
}

test('a room is known as soon as the relay lists it, and figures alone are not told', async () => {
  await using world = await aWorld()
  const { relay, watcher, changed } = world
  await until('the connection', () => watcher.isConnected(REF))
  relay.setRooms(aRoomInfo({ room: ROOM, epoch: 3, players: 1 }))
  await until('the room', () => watcher.locations(ROOM)[0] !== undefined)
  assert.deepEqual(watcher.locations(ROOM)[0]?.pod, REF)
  assert.deepEqual(watcher.podInfo(REF), aPodInfo({ rooms: 1, viewers: 1 }))
  const before = changed.length
  relay.setRooms(aRoomInfo({ room: ROOM, epoch: 3, players: 1 }), aRoomInfo({ room: 'play.other' }))
  await until('the other room', () => watcher.roomsOf(REF).length === 2)
  assert.deepEqual(changed.slice(before), ['play.other'])
  relay.setRooms()
  await until('no room', () => watcher.locations(ROOM)[0] === undefined)
  assert.ok(changed.slice(before + 1).includes(ROOM))
})

test('a room that is over, or that its runner left and nobody watches, keeps no pod from going', async () => {
  await using world = await aWorld()
  const empty = { players: 0, spectators: 0 }
  world.relay.setRooms(
    aRoomInfo({ room: 'play.a', state: 'ended', code: 'closed', ...empty }),
    aRoomInfo({ room: 'play.b', state: 'waiting', code: 'runner-left', ...empty }),
    aRoomInfo({ room: 'play.c', state: 'waiting', code: 'runner-left', players: 1 }),
    aRoomInfo({ room: 'play.d', state: 'waiting', code: 'runner-lost', ...empty }),
    aRoomInfo({ room: 'play.e', ...empty }),
  )
  await until('the list', () => world.watcher.roomsOf(REF).length === 5)
  assert.equal(world.watcher.podInfo(REF).rooms, 3)
})

test('a watch that is cut is opened again with a new token, and what was known stays meanwhile', async () => {
  await using world = await aWorld()
  const { relay, watcher, changed } = world
  relay.setRooms(aRoomInfo({ room: ROOM }))
  await until('the room', () => watcher.locations(ROOM)[0] !== undefined)
  relay.status = 503
  const before = changed.length
  relay.cut()
  await until('the loss', () => !watcher.isConnected(REF))
  assert.notEqual(watcher.locations(ROOM)[0], undefined)
  assert.ok(changed.slice(before).includes(ROOM))
  await until('a refusal', () => watcher.podInfo(REF).problem.includes('503'))
  relay.status = 200
  await until('the connection', () => watcher.isConnected(REF))
  assert.equal(new Set(relay.tokens).size, relay.tokens.length)
  assert.ok(relay.tokens.every((token) => token.startsWith('Bearer token-')))
})

test('what is not a room list is reported and ignored', async () => {
  await using world = await aWorld()
  const { relay, watcher } = world
  relay.setRooms(aRoomInfo({ room: ROOM }))
  await until('the room', () => watcher.locations(ROOM)[0] !== undefined)
  for (const data of ['nonsense', '{"rooms":[{"room":"x"}]}', '[]', '{"rooms":"all"}']) {
    relay.write(`event: rooms\ndata: ${data}\n\n`)
    await until('the report', () => watcher.podInfo(REF).problem !== '')
    assert.notEqual(watcher.locations(ROOM)[0], undefined)
    assert.equal(watcher.isConnected(REF), true)
    relay.setRooms(aRoomInfo({ room: ROOM }))
    await until('a good list', () => watcher.podInfo(REF).problem === '')
  }
  relay.write('event: other\ndata: {}\n\n: a comment\n\n')
})

test('an event without an end does not fill the memory: the watch is opened again', async () => {
  await using world = await aWorld({ maxEventChars: 10_000 })
  const { relay, watcher } = world
  await until('the connection', () => watcher.isConnected(REF))
  const before = relay.asked.length
  relay.write(`data: ${'x'.repeat(20_000)}`)
  await until('another watch', () => relay.asked.length > before)
  await until('the connection', () => watcher.isConnected(REF))
})

test('a relay that falls silent is asked again', async () => {
  await using world = await aWorld({ silenceMs: 100 })
  await until('three watches', () => world.relay.asked.length >= 3)
})

test('of two pods that list a room each speaks for itself', async () => {
  await using world = await aWorld()
  await using other = await RelayServer.start()
  const second = { ...REF, pod: 'main-1' }
  const epochs = (): (number | undefined)[] => [REF, second].map((pod) => world.watcher.infoAt(pod, ROOM)?.epoch)
  world.pods.set(podAt(1, other.port))
  world.relay.setRooms(aRoomInfo({ room: ROOM, epoch: 4 }))
  other.setRooms(aRoomInfo({ room: ROOM, epoch: 5 }))
  await until('both', () => world.watcher.locations(ROOM).length === 2)
  assert.deepEqual(epochs(), [4, 5])
  world.pods.delete(podAt(1, other.port))
  await until('the first pod alone', () => world.watcher.locations(ROOM).length === 1)
  assert.deepEqual(epochs(), [4, undefined])
  assert.equal(world.watcher.isConnected(second), false)
})

test('a relay does not speak for rooms that it may not carry', async () => {
  await using world = await aWorld({ mayCarry: ({ namespace }, room) => room.startsWith(`${namespace}.`) })
  world.relay.setRooms(aRoomInfo({ room: ROOM }), aRoomInfo({ room: 'bank.doom', epoch: 99 }))
  await until('the room', () => world.watcher.locations(ROOM)[0] !== undefined)
  assert.equal(world.watcher.locations('bank.doom')[0], undefined)
})

test('a pod that was made again is watched anew, and a pod of somebody else is not', async () => {
  await using world = await aWorld()
  await using next = await RelayServer.start()
  await until('the connection', () => world.watcher.isConnected(REF))
  const pod = podAt(0, next.port)
  world.pods.set({ ...pod, metadata: { ...pod.metadata, uid: 'another' } })
  await until('the new pod', () => next.watches === 1)
  await until('the end of the old watch', () => world.relay.watches === 0)
  await using foreign = await RelayServer.start()
  const stranger = podAt(7, foreign.port)
  world.pods.set({ ...stranger, metadata: { ...stranger.metadata, ownerReferences: [] } })
  await until('the connection', () => world.watcher.isConnected(REF))
  assert.deepEqual(foreign.asked, [])
})

test('rooms are closed and pods drained; a room that is not there is fine, a refusal is told', async () => {
  await using world = await aWorld()
  const { relay, watcher } = world
  await watcher.closeRoom(REF, 'play.a room')
  assert.ok(relay.asked.includes('POST /api/rooms/play.a%20room/close'))
  await watcher.drain(REF, true)
  await until('the drain', () => watcher.podInfo(REF).draining)
  await watcher.drain(REF, false)
  await until('its end', () => !watcher.podInfo(REF).draining)
  relay.status = 404
  await watcher.closeRoom(REF, ROOM)
  relay.status = 403
  await assert.rejects(watcher.closeRoom(REF, ROOM), /main-0 answered POST .* with 403: no such right/)
  await assert.rejects(watcher.closeRoom({ ...REF, pod: 'main-9' }, ROOM), /main-9 has no address/)
})
