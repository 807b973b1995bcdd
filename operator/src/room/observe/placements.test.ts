// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TestCache } from '../../../test/support/cache.ts'
import { aRoom } from '../../../test/support/room-fixtures.ts'
import { ROOMS } from '../../api/room.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import { ROOM_INDEXERS } from '../state/informers.ts'
import { RelayPlacements } from './cluster.ts'

const AT = { namespace: 'play', relay: 'main', pod: 'main-0' }
const ON_RELAY: RoomStatus = { relay: { name: 'main', namespace: 'play', pod: 'main-0' } }

function room(name: string, status?: RoomStatus): Room {
  return aRoom({}, status, { name, uid: `${name}-uid` })
}

/** A cache that counts what is listed of it. */
class CountingCache extends TestCache<Room> {
  listed = 0

  override byIndex(index: string, value: string): readonly Room[] {
    const found = super.byIndex(index, value)
    this.listed += found.length
    return found
  }
}

test('a room counts on its relay from the decision on, and once when the cache shows it', () => {
  const rooms = new TestCache(ROOMS, ROOM_INDEXERS)
  const placements = new RelayPlacements(rooms)
  const [doom, quake] = [room('doom'), room('quake')]
  for (const one of [doom, quake]) rooms.set(one)
  placements.give(doom, ON_RELAY)
  assert.equal(placements.takenBesides(quake, AT), 1)
  assert.equal(placements.takenBesides(doom, AT), 0)
  rooms.set(room('doom', ON_RELAY))
  assert.equal(placements.takenBesides(quake, AT), 1)
  assert.equal(placements.takenBesides(doom, AT), 0)
  rooms.delete(room('doom', ON_RELAY))
  assert.equal(placements.takenBesides(quake, AT), 0)
})

test('a room that comes does not go through those that its relay has', () => {
  const rooms = new CountingCache(ROOMS, ROOM_INDEXERS)
  const placements = new RelayPlacements(rooms)
  for (let i = 0; i < 500; i += 1) rooms.set(room(`room-${i}`, ON_RELAY))
  assert.equal(placements.takenBesides(room('new'), AT), 500)
  assert.equal(rooms.listed, 0)
})
