// SPDX-License-Identifier: Apache-2.0
// Players at a relay and rooms of a real API server: who presses Play wakes a room that fell asleep, and no other one.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import { startOperator } from '../support/operator.ts'
import { RoomWorld } from '../support/room-world.ts'

let server: ApiServer

before(async () => {
  server = await startApiServer({ audit: 'Metadata' })
  await applyCrds(server, new URL('../../../crds', import.meta.url).pathname)
})

after(async () => await server.stop())

const SIMPLE = { gpu: { mode: 'none' }, storage: { saves: { enabled: false } } } as const
/** A viewer waits for a room that no runner has announced. */
const WAITING = { epoch: 0, state: 'waiting', code: 'not-announced', players: 1, outlook: null, wake: false } as const

async function told(world: RoomWorld, state: string): Promise<void> {
  await waitFor(() => world.relay.waitStatuses.at(-1)?.state === state, {
    what: `the word ${state}`,
    deadlineMs: 30_000,
  })
}

test('a room that nobody watched is woken by a player, once, and those who wait are told', async () => {
  await using world = await RoomWorld.make(server, 'wake')
  await using _ = await startOperator(server, { namespace: 'wake' })
  await world.apply('doom', SIMPLE)
  await world.play('doom')
  const idleAfter = async (idleTimeoutSeconds: number): Promise<void> =>
    await world.patch('doom', { spec: { session: { idleTimeoutSeconds } } })
  await idleAfter(1)
  await world.untilReason('doom', 'Suspended', 'IdleTimeout')
  await idleAfter(0)
  await world.kubelet.gone('doom-runner')
  await world.until('doom', 'the end of its pod', ({ status }) => status?.phase === 'Suspended')
  world.relay.setRoom('wake.doom', WAITING)
  await told(world, 'asleep')
  assert.equal((await world.room('doom'))?.status?.epoch, 1, 'who only waits wakes nobody')

  world.relay.setRoom('wake.doom', { players: 3, wake: true })
  await world.untilPod('doom', 2)
  await told(world, 'starting')
  const room = await world.play('doom', 2)
  assert.deepEqual([room.status?.epoch, room.status?.relay?.name], [2, 'main'])
  const made = (await world.writes()).filter((line) => line.startsWith('create pods doom-runner'))
  assert.equal(made.length, 2, 'one pod for each session')
  assert.deepEqual(
    world.relay.waitStatuses.map(({ state }) => state).filter((state, at, all) => state !== all[at - 1]),
    ['asleep', 'starting'],
  )
})

test('a room that its host suspended is not woken, and players read so', async () => {
  await using world = await RoomWorld.make(server, 'host')
  await using _ = await startOperator(server, { namespace: 'host' })
  await world.apply('doom', { ...SIMPLE, suspend: true })
  await world.until('doom', 'its suspension', ({ status }) => status?.phase === 'Suspended')
  // A relay says this that was told before that the room sleeps.
  world.relay.setRoom('host.doom', { ...WAITING, outlook: { state: 'asleep', generation: 0 }, wake: true })
  await told(world, 'suspended')
  const room = await world.room('doom')
  assert.deepEqual([room?.status?.phase, await world.kubelet.pod('doom-runner')], ['Suspended', undefined])
  await world.patch('doom', { spec: { suspend: false } })
  await world.untilPod('doom')
})
