// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger } from '@nestri/runtime'
import { runnerClaims } from '@nestri/testing'
import { AccessList } from '../auth/access-list.ts'
import type { MediaWorkers } from '../sfu/media-workers.ts'
import { DEFAULT_RANGE } from '../lines/bitrate-control.ts'
import type { RoomRunner } from './peers.ts'
import { RoomRegistry } from './registry.ts'

test('a connected runner that shows no new token within five minutes of a revocation is disconnected', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const access = new AccessList()
  const workers = { leastLoaded: () => undefined } as unknown as MediaWorkers
  const limits = { maxRooms: 0, maxViewers: 0, open: false }
  using registry = new RoomRegistry({
    ...limits,
    workers,
    access,
    log: createLogger('test', 'silent'),
    reach: () => undefined,
  })
  const ended: string[] = []
  for (const room of ['real', 'copy']) {
    const end: RoomRunner['end'] = ({ code }, { final }) => ended.push(`${room} ${code} ${final}`)
    const runner: RoomRunner = { id: room, roams: false, rests: false, send: () => undefined, end }
    const carried = registry.announce(runner, runnerClaims(room), { bitrate: DEFAULT_RANGE, encoder: null })
    access.merge({ room, generation: 2 })
    if (room === 'real') carried.renew(runner, runnerClaims(room, { generation: 2 }))
  }
  t.mock.timers.tick(299_000)
  assert.deepEqual(ended, [])
  t.mock.timers.tick(1_000)
  assert.deepEqual(ended, ['copy ERR_TOKEN_GENERATION false'])
})
