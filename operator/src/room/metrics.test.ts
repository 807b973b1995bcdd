// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { Registry } from 'prom-client'
import { aRoom } from '../../test/support/room-fixtures.ts'
import { ROOMS } from '../api/room.ts'
import type { Room, RoomStatus } from '../api/room.ts'
import type { ChangeHandler, Informer } from '../kube/contract.ts'
import { observeRooms } from './metrics.ts'

const DOCS = new URL('../../../docs/metrics.md', import.meta.url)

/** A cache, and what tells its handlers. */
function emptyCache(): { informer: Informer<Room>; tell: ChangeHandler<Room> } {
  const handlers: ChangeHandler<Room>[] = []
  return {
    informer: {
      type: ROOMS,
      hasSynced: true,
      size: 0,
      get: () => undefined,
      list: () => [],
      byIndex: () => [],
      countByIndex: () => 0,
      onChange: (handler) => void handlers.push(handler),
    },
    tell: (before, now) => {
      for (const handler of handlers) handler(before, now)
    },
  }
}

function withStatus(status: object, uid = 'a'): Room {
  const room = aRoom({}, status as RoomStatus)
  return { ...room, metadata: { ...room.metadata, uid } }
}

const condition = (type: string, status: string, reason: string): object => ({
  ...{ type, status, reason, message: '' },
  lastTransitionTime: '2026-05-01T12:00:09Z',
})

test('rooms are counted by phase, and those that wait for a GPU by what they wait for', async () => {
  const registry = new Registry()
  const waiting = { phase: 'Queued', queue: { position: 1 }, gpu: { resource: 'nvidia.com/gpu' } }
  const { informer, tell } = emptyCache()
  observeRooms(registry, informer)
  for (const [uid, status] of Object.entries({ a: { phase: 'Streaming' }, b: waiting, c: {} })) {
    tell(undefined, withStatus(status, uid))
  }
  const text = await registry.metrics()
  assert.match(text, /nestri_rooms\{namespace="play",phase="Streaming",flavor="demo"\} 1/)
  assert.match(text, /nestri_rooms\{namespace="play",phase="Pending",flavor="demo"\} 1/)
  assert.match(text, /nestri_room_queue_length\{gpu="nvidia.com\/gpu"\} 1/)
})

test('a room counts where it is now, and nowhere once it is gone, whatever its last state was', async () => {
  const registry = new Registry()
  const { informer, tell } = emptyCache()
  observeRooms(registry, informer)
  const series = async (): Promise<string[]> => (await registry.metrics()).match(/^nestri_room(s|_queue).*/gm) ?? []
  const queued = withStatus({ phase: 'Queued', queue: { position: 1 } })
  tell(undefined, queued)
  tell(undefined, withStatus({ phase: 'Starting' }, 'b'))
  tell(queued, withStatus({ phase: 'Starting' }))
  assert.deepEqual(await series(), ['nestri_rooms{namespace="play",phase="Starting",flavor="demo"} 2'])
  for (const uid of ['a', 'b']) tell(withStatus({ phase: 'Failed' }, uid), undefined)
  assert.deepEqual(await series(), [])
})

test('a start is timed once, when the picture comes', async () => {
  const registry = new Registry()
  const { informer, tell } = emptyCache()
  observeRooms(registry, informer)
  const timestamps = { startedAt: '2026-05-01T12:00:05Z' }
  const before = withStatus({ phase: 'Starting', timestamps, conditions: [condition('Streaming', 'False', 'None')] })
  const live = withStatus({ phase: 'Streaming', timestamps, conditions: [condition('Streaming', 'True', 'Live')] })
  tell(undefined, live)
  tell(before, live)
  tell(live, live)
  assert.match(await registry.metrics(), /nestri_room_start_duration_seconds_sum 4\n/)
})

test('a room that is given up counts once, by its reason', async () => {
  const registry = new Registry()
  const { informer, tell } = emptyCache()
  observeRooms(registry, informer)
  const conditions = [
    condition('Accepted', 'True', 'Accepted'),
    condition('RunnerReady', 'False', 'CrashLoop'),
    condition('Ready', 'False', 'Failed'),
  ]
  const failed = withStatus({ phase: 'Failed', conditions })
  tell(withStatus({ phase: 'Starting' }), failed)
  tell(failed, failed)
  assert.match(await registry.metrics(), /nestri_room_failures_total\{reason="CrashLoop"\} 1\n/)
})

test('docs/metrics.md lists every metric of the rooms with its kind and help', async () => {
  const registry = new Registry()
  observeRooms(registry, emptyCache().informer)
  const metrics = await registry.getMetricsAsJSON()
  const rows = metrics.map(({ name, type, help }) => `| \`${name}\` | ${type} | ${help} |`).toSorted()
  const docs = (await readFile(DOCS, 'utf8')).split('\n')
  assert.deepEqual(
    rows.filter((row) => !docs.includes(row)),
    [],
  )
})

test('a room has an info series only while it has viewers', async () => {
  const registry = new Registry()
  const { informer, tell } = emptyCache()
  observeRooms(registry, informer)
  const status: RoomStatus = {
    nodeName: 'gpu-1',
    encoder: { name: 'nvh264enc', renderer: 'software', cpuReason: 'No "labwc".' },
    participants: { count: 1 },
  }
  const watched = aRoom({}, status, { labels: { 'nestri.io/game': 'kart' } })
  for (const next of [aRoom({}, { ...status, participants: { count: 0 } }), undefined]) {
    tell(undefined, watched)
    assert.match(await registry.metrics(), /room="play.doom",game="kart",node="gpu-1",encoder="nvh264enc"\} 1/)
    assert.match(await registry.metrics(), /renderer="software",encoder="nvh264enc",cpu_reason="No \\"labwc\\"."\} 1/)
    tell(watched, next)
    assert.doesNotMatch(await registry.metrics(), /doom/)
  }
})
