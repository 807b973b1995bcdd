// SPDX-License-Identifier: Apache-2.0
// The condition GameRunning and the count of crashes.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { GameHealth, GameInfo, RoomInfo, StreamStats } from '@nestri/protocol'
import { timestamp } from '../../../src/api/conditions.ts'
import { RESUME_ANNOTATION } from '../../../src/api/labels.ts'
import type { Room } from '../../../src/api/room.ts'
import { changeOf } from '../../../src/room/decide/status.ts'
import { condition, decide, reasons, stored } from '../../support/decisions.ts'
import { aPod, aRoom, aRoomInfo, aStatus, merged, NOW_MS, running, terminated } from '../../support/room-fixtures.ts'

const ROOM = aRoom({ session: { restartPolicy: 'Always' } }, aStatus())

function report(health: GameHealth | undefined, state: GameInfo['state'] = 'playing', epoch = 1): RoomInfo {
  const stats = { game: { state, reason: 'ended by SIGSEGV', againInMs: 0 } } as StreamStats
  return aRoomInfo({ epoch, stats, ...(health && { health }) })
}

function crashed(count: number): GameHealth {
  return { state: 'crashed', crashes: { count, exit: 'ended by SIGSEGV', output: ['\u001b[31mlevel 2'] } }
}

function after(room: Room, info: RoomInfo | undefined): ReturnType<typeof decide> {
  return decide({ room, pod: aPod(running(), room.status?.epoch), info })
}

test('a healthy game costs one write after the room is ready, which makes GameRunning true', () => {
  let room = stored(after(ROOM, aRoomInfo()), ROOM)
  const reports = [
    report({ state: 'starting' }, 'starting'),
    report({ state: 'starting' }),
    report({ state: 'running' }),
  ]
  const changes = reports.map((info) => {
    const plan = after(room, info)
    const change = changeOf(room.status, plan.status)
    room = stored(plan, room)
    return `${change} ${condition(plan, 'GameRunning').status}`
  })
  assert.deepEqual(changes, ['none False', 'none False', 'hard True'])
})

test('each crash is counted once, with its exit, its output and an event, and leaves Ready and restarts alone', () => {
  let room = ROOM
  const events = [1, 1, 2, 4].map((count) => {
    const plan = after(room, report(crashed(count)))
    room = stored(plan, room)
    return plan.events.filter(({ reason }) => reason === 'GameCrashed').map(({ note }) => note)
  })
  const note = ['the game has crashed: ended by SIGSEGV']
  assert.deepEqual(events, [note, [], note, note])
  const gameCrashes = { count: 4, lastAt: timestamp(NOW_MS), lastExit: 'ended by SIGSEGV', lastOutput: ['level 2'] }
  assert.partialDeepStrictEqual(room.status, { phase: 'Ready', restarts: 0, gameCrashes })
  assert.equal(reasons(after(room, report(crashed(4))))['GameRunning'], 'GameCrashed')
})

test('a crash whose cause is a whole clause reads as a sentence, in the event and in the condition', () => {
  const exit = 'the game needs the shared library libFLAC.so.12, which is missing'
  const plan = after(ROOM, report({ state: 'crashed', crashes: { count: 1, exit, output: [] } }))
  const sentence = `the game has crashed: ${exit}`
  assert.equal(plan.events.find(({ reason }) => reason === 'GameCrashed')?.note, sentence)
  assert.ok(condition(plan, 'GameRunning').message?.startsWith(sentence))
})

test('crashes add up over the runners of a session, also the one that ends a runner, and start anew with the next session', () => {
  const first = stored(after(ROOM, report(crashed(2))), ROOM)
  const message =
    'game> no level\ngame crashes: 3, ended with exit code 3\nsh ended with exit code 3 (ERR_PROGRAM_EXIT)'
  const replaced = decide({ room: first, pod: aPod(terminated({ exitCode: 70, message }, 20_000)) })
  assert.partialDeepStrictEqual(replaced.status, { epoch: 2, gameCrashes: { count: 3, lastOutput: ['no level'] } })
  const second = stored(after(stored(replaced, ROOM), report(crashed(1), 'playing', 2)), ROOM)
  assert.equal(second.status?.gameCrashes?.count, 4)
  const suspended = decide({ room: merged(second, { spec: { suspend: true } }) })
  assert.deepEqual([suspended.status.gameCrashes?.count, reasons(suspended)['GameRunning']], [4, 'NoRunner'])
  const resumed = merged(stored(suspended, ROOM), { metadata: { annotations: { [RESUME_ANNOTATION]: '1' } } })
  assert.equal(decide({ room: resumed }).status.gameCrashes, undefined)
})

test("a game's own line is not read as the runner's sentence", () => {
  const plan = decide({
    room: ROOM,
    pod: aPod(terminated({ exitCode: 137, message: 'game> no space left (ERR_HOME_FULL)' })),
  })
  assert.equal(reasons(plan)['RunnerReady'], 'RunnerFailed')
})

test('a runner of 0.3.0 or of 0.1.0 fails its room, and the status names the remedy', () => {
  for (const info of [report(undefined), aRoomInfo({ stats: {} as StreamStats })]) {
    const plan = after(ROOM, info)
    assert.deepEqual([plan.status.phase, reasons(plan)['RunnerReady']], ['Failed', 'ImageTooOld'])
    assert.match(
      condition(plan, 'Ready').message ?? '',
      /runner-demo.* is older than Nestri 0\.4\.0.* rebuild your own/,
    )
    assert.notEqual(plan.deletePod, undefined)
  }
})

test('a game of 0.3.0 that ran before the upgrade goes on, and GameRunning says what is too old', () => {
  const room = aRoom({}, aStatus({ timestamps: { readyAt: timestamp(NOW_MS - 60_000) } }))
  const plan = after(room, report(undefined))
  assert.deepEqual([plan.status.phase, plan.deletePod], ['Ready', undefined])
  assert.partialDeepStrictEqual(condition(plan, 'GameRunning'), { status: 'Unknown', reason: 'NotReported' })
  assert.match(condition(plan, 'GameRunning').message ?? '', /older than 0\.4\.0/)
})

test('GameRunning is never true before a game, for a program without a window or for a test pattern', () => {
  const withoutGame = reasons(after(ROOM, aRoomInfo({ stats: { targetFramesPerSecond: 60 } as StreamStats })))
  assert.deepEqual([withoutGame['Ready'], withoutGame['GameRunning']], ['Ready', 'NotReported'])
  assert.equal(reasons(after(ROOM, report({ state: 'no-window' })))['GameRunning'], 'NoWindow')
  assert.equal(reasons(after(aRoom({ capture: 'test' }, aStatus()), aRoomInfo()))['GameRunning'], 'NoGame')
})

test('GameRunning stays true while a runner reconnects, and becomes unknown when nobody can tell', () => {
  const room = stored(after(ROOM, report({ state: 'running' })), ROOM)
  const statusWith = (change: object): string =>
    condition(decide({ room, pod: aPod(running()), ...change }), 'GameRunning').status
  assert.equal(statusWith({ info: aRoomInfo() }), 'True')
  assert.equal(statusWith({ relayLink: 'unknown' }), 'True')
  assert.equal(statusWith({ relayLink: 'lost' }), 'Unknown')
  assert.equal(
    statusWith({ info: { ...report({ state: 'running' }), state: 'waiting', code: 'runner-lost' } }),
    'Unknown',
  )
})

test('a game that was paused before it had stayed up is unknown, so that it does not count as stuck', () => {
  const stats = { game: { state: 'playing', paused: true } } as StreamStats
  const plan = decide({
    room: aRoom({}, aStatus()),
    pod: aPod(running()),
    info: aRoomInfo({ stats, health: { state: 'starting' } }),
  })
  assert.partialDeepStrictEqual(condition(plan, 'GameRunning'), { status: 'Unknown', reason: 'NotReported' })
})
