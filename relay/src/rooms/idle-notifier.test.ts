// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { IdleNotifier } from './idle-notifier.ts'
import type { RoomRunner } from './peers.ts'

/** A runner that follows, and what it was told. */
function follower(): { runner: RoomRunner; sent: boolean[] } {
  const sent: boolean[] = []
  const runner: RoomRunner = {
    id: 'runner',
    roams: true,
    rests: true,
    send: (message) => {
      if (message.type === 'watched') sent.push(message.watched)
    },
    end: () => undefined,
  }
  return { runner, sent }
}

test('a room that comes from another relay is not called unwatched before its viewers could follow', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  let viewers = 0
  using notifier = new IdleNotifier(() => viewers > 0)
  const { runner, sent } = follower()
  notifier.use(runner)
  t.mock.timers.tick(2_000)
  viewers = 1
  notifier.check()
  t.mock.timers.tick(10_000)
  assert.deepEqual(sent, [true])
})

test('a runner is told when nobody has come, and when everybody has left for good', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  let viewers = 0
  using notifier = new IdleNotifier(() => viewers > 0)
  const { runner, sent } = follower()
  notifier.use(runner)
  t.mock.timers.tick(3_000)
  assert.deepEqual(sent, [false])
  for (const count of [1, 0, 1, 0]) {
    viewers = count
    notifier.check()
    t.mock.timers.tick(1_000)
  }
  assert.deepEqual(sent, [false, true])
  t.mock.timers.tick(3_000)
  assert.deepEqual(sent, [false, true, false])
})
