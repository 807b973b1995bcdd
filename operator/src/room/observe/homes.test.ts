// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TestCache } from '../../../test/support/cache.ts'
import { aPod, aRoom, running, terminated } from '../../../test/support/room-fixtures.ts'
import { ROOM_LABEL } from '../../api/labels.ts'
import { ROOMS } from '../../api/room.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import { resources } from '../../kube/objects.ts'
import type { Pod } from '../../kube/objects.ts'
import { POD_INDEXERS, ROOM_INDEXERS } from '../state/informers.ts'
import { Homes } from './homes.ts'

const PLAYS = statusOf('NotSuspended')
const RESTS = statusOf('UserSuspended')

function statusOf(suspended: string, ready = 'Ready'): RoomStatus {
  const of = (type: string, reason: string) =>
    ({ type, reason, status: 'Unknown', lastTransitionTime: '2026-05-01T12:00:00Z' }) as const
  return { conditions: [of('Suspended', suspended), of('Ready', ready)] }
}

function room(name: string, home = 'ada'): Room {
  return aRoom({ storage: { home: { name: home, size: '20Gi' } } }, undefined, { name, uid: `${name}-uid` })
}

/** The runner pod of a room, with the home of ada. */
function podOf(name: string, change: Parameters<typeof aPod>[0] = running()): Pod {
  const pod = aPod(change)
  const volumes = [{ name: 'home', persistentVolumeClaim: { claimName: 'ada-home' } }]
  return {
    ...pod,
    metadata: { ...pod.metadata, name: `${name}-runner`, labels: { [ROOM_LABEL]: name } },
    spec: { containers: [], ...pod.spec, volumes },
  }
}

function world() {
  const rooms = new TestCache(ROOMS, ROOM_INDEXERS)
  const pods = new TestCache<Pod>(resources.pods, POD_INDEXERS)
  const [steam, doom] = [room('steam'), room('doom')]
  for (const one of [steam, doom]) rooms.set(one)
  return { rooms, pods, steam, doom, homes: new Homes({ rooms, pods }) }
}

test('a home is taken from the decision on, before any cache shows the pod', () => {
  const { homes, steam, doom } = world()
  assert.equal(homes.otherUser(doom), undefined)
  homes.decided(steam, { create: {}, status: PLAYS })
  assert.deepEqual([homes.otherUser(doom), homes.otherUser(steam)], ['steam', undefined])
  assert.equal(homes.otherUser(room('other', 'bob')), undefined)
  assert.equal(homes.otherUser(aRoom()), undefined)
  // The cluster refused the pod.
  homes.decided(steam, { create: undefined, status: PLAYS })
  assert.equal(homes.otherUser(doom), undefined)
})

test('a room whose runner is replaced keeps its home, until it is suspended or has failed', () => {
  for (const over of [RESTS, statusOf('NotSuspended', 'Failed')]) {
    const { homes, pods, steam, doom } = world()
    pods.set(podOf('steam', terminated({ exitCode: 1 })))
    homes.decided(steam, { create: undefined, status: PLAYS })
    assert.equal(homes.otherUser(doom), 'steam')
    pods.delete(podOf('steam'))
    assert.equal(homes.otherUser(doom), 'steam', 'the next pod comes')
    homes.decided(steam, { create: undefined, status: over })
    assert.equal(homes.otherUser(doom), undefined)
  }
})

test('a runner that still saves has the home, whatever became of its room', () => {
  const { homes, rooms, pods, steam, doom } = world()
  pods.set(podOf('steam'))
  homes.decided(steam, { create: undefined, status: RESTS })
  rooms.delete(steam)
  assert.equal(homes.otherUser(doom), 'steam')
  pods.delete(podOf('steam'))
  assert.equal(homes.otherUser(doom), undefined)
})

test('a room that is deleted, made again or given another home keeps nobody waiting', () => {
  for (const change of [
    ({ rooms, steam }: ReturnType<typeof world>) => rooms.delete(steam),
    ({ rooms }: ReturnType<typeof world>) =>
      rooms.set(aRoom(room('steam').spec, undefined, { name: 'steam', uid: 'new' })),
    ({ rooms }: ReturnType<typeof world>) => rooms.set(room('steam', 'bob')),
  ]) {
    const all = world()
    all.homes.decided(all.steam, { create: {}, status: PLAYS })
    assert.equal(all.homes.otherUser(all.doom), 'steam')
    change(all)
    assert.equal(all.homes.otherUser(all.doom), undefined)
  }
})
