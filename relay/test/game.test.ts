// SPDX-License-Identifier: Apache-2.0
// What the runner says of its game reaches every viewer, whichever relay it is connected to.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { GameInfo } from '@nestri/protocol'
import { inviteClaims, type RelayProcess, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { startMesh } from './support/mesh.ts'
import { startPublisher, STATS } from './support/publisher.ts'

test('viewers of all relays are told what the game does, and runners that say nothing of it are fine', async () => {
  await using mesh = await startMesh(2)
  const [a, b] = mesh.relays as [RelayProcess, RelayProcess]
  using publisher = startPublisher({ url: a.url, room: 'demo', token: await a.keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  const token = await a.keys.sign(inviteClaims('demo', 'spectator'))
  using here = new TestViewer({ url: a.url, room: 'demo', token })
  using there = new TestViewer({ url: b.url, room: 'demo', token })
  await Promise.all([here.playing(), there.playing()])
  publisher.send({ type: 'stats', stats: STATS })
  for (const viewer of [here, there]) {
    const { stats } = await viewer.message('room-stats', (message) => message.stats !== null)
    assert.deepEqual(stats, STATS)
  }
  const games: GameInfo[] = [
    { state: 'failed', reason: 'game.sh ended with exit code 3', againInMs: 4_000 },
    { state: 'starting', reason: '', againInMs: 0 },
    { state: 'playing', reason: '', againInMs: 0 },
  ]
  for (const game of games) {
    publisher.send({ type: 'stats', stats: { ...STATS, game } })
    for (const viewer of [here, there]) {
      const { stats } = await viewer.message('room-stats', (message) => message.stats?.game?.state === game.state)
      assert.deepEqual(stats?.game, game)
    }
  }
})
