// SPDX-License-Identifier: Apache-2.0
// Suspension by the user, by deadlines and by the cluster, and what is claimed without a view of the relay.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timestamp } from '../../../src/api/conditions.ts'
import { RESUME_ANNOTATION } from '../../../src/api/labels.ts'
import { condition, decide, reasons, stored } from '../../support/decisions.ts'
import {
  NOW_MS,
  aPod,
  aRelay,
  aRoom,
  aStatus,
  aRoomInfo,
  merged,
  running,
  terminated,
} from '../../support/room-fixtures.ts'

test('a preempted room is suspended with its saves kept', () => {
  const pod = aPod(
    merged(running(), {
      status: { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }] },
    } as object),
  )
  const plan = decide({ room: aRoom({}, aStatus()), pod })
  assert.deepEqual([reasons(plan)['Suspended'], plan.status.phase], ['Preempted', 'Suspending'])
})

test('a suspended room gives up its pod and its relay, and comes back in a higher epoch', () => {
  const live = stored(decide({ room: aRoom({}, aStatus()), pod: aPod(running()), info: aRoomInfo({ players: 1 }) }))
  const ending = decide({
    room: { ...aRoom({ suspend: true }), status: live.status ?? {} },
    pod: aPod(running()),
    info: aRoomInfo(),
  })
  assert.deepEqual(
    [ending.status.phase, condition(ending, 'Suspended').status, ending.deletePod?.uid],
    ['Suspending', 'False', 'pod-uid'],
  )
  const done = decide({ room: stored(ending, aRoom({ suspend: true })) })
  assert.deepEqual(
    [done.status.phase, condition(done, 'Suspended').status, done.status.relay, done.status.pod],
    ['Suspended', 'True', undefined, undefined],
  )
  assert.deepEqual(reasons(done)['RunnerReady'], 'Suspended')
  assert.equal(done.status.epoch, 1)
  const settled = decide({ room: stored(done, aRoom({ suspend: true })), nowMs: NOW_MS + 60_000 })
  assert.deepEqual(settled.status, done.status)
  const back = decide({ room: stored(done, aRoom({ suspend: false })) })
  assert.deepEqual([back.status.epoch, back.create?.epoch, reasons(back)['Suspended']], [2, 2, 'NotSuspended'])
  assert.equal(back.status.timestamps?.suspendedAt, undefined)
  assert.equal(back.events[0]?.reason, 'Resumed')
})

test('a room that nobody watches is suspended, and starts again only when it is asked to', () => {
  const room = aRoom({ session: { idleTimeoutSeconds: 60 } }, aStatus({ timestamps: { readyAt: timestamp(NOW_MS) } }))
  const pod = aPod(running())
  assert.equal(decide({ room, pod, info: aRoomInfo() }).wakeAtMs, NOW_MS + 60_000)
  assert.equal(decide({ room, pod, info: aRoomInfo({ players: 1 }), nowMs: NOW_MS + 90_000 }).status.phase, 'Streaming')
  const idle = decide({ room, pod, info: aRoomInfo(), nowMs: NOW_MS + 60_000 })
  assert.deepEqual(
    [idle.status.phase, reasons(idle)['Suspended'], idle.deletePod?.uid],
    ['Suspending', 'IdleTimeout', 'pod-uid'],
  )
  assert.match(condition(idle, 'Suspended').message ?? '', /idleTimeoutSeconds=60.*kubectl annotate nr doom -n play/)
  const done = decide({ room: stored(idle, room), nowMs: NOW_MS + 70_000 })
  assert.deepEqual([done.status.phase, done.create], ['Suspended', undefined])
  const edited = decide({ room: stored(done, aRoom({ video: { bitrateKbps: 1000 } }, undefined, { generation: 2 })) })
  assert.equal(edited.status.phase, 'Suspended', 'a change of the spec is no wish to play')
  const wish = { annotations: { [RESUME_ANNOTATION]: 'now' } }
  assert.equal(decide({ room: stored(done, aRoom({}, undefined, wish)) }).create?.epoch, 2)
  const toggled = decide({ room: stored(done, aRoom({ suspend: true })) })
  assert.equal(reasons(toggled)['Suspended'], 'UserSuspended')
  assert.equal(decide({ room: stored(toggled) }).create?.epoch, 2)
})

test('a session ends when it has lasted as long as it may', () => {
  const room = aRoom(
    { session: { maxDurationSeconds: 60 } },
    aStatus({ timestamps: { startedAt: timestamp(NOW_MS - 60_000) } }),
  )
  const plan = decide({ room, pod: aPod(running()), info: aRoomInfo({ players: 1 }) })
  assert.equal(reasons(plan)['Suspended'], 'MaxDuration')
})

test('a runner that ends in order ends the session', () => {
  const pod = aPod(
    merged(terminated({ exitCode: 0, message: 'the room was closed' }), { status: { phase: 'Succeeded' } }),
  )
  const plan = decide({ room: aRoom({}, aStatus()), pod })
  assert.deepEqual([reasons(plan)['Suspended'], plan.deletePod?.uid], ['RunnerEnded', 'pod-uid'])
  const closed = terminated({ exitCode: 77, message: 'room play.doom was closed (ERR_ROOM_CLOSED)' })
  assert.equal(reasons(decide({ room: aRoom({}, aStatus()), pod: aPod(closed) }))['Suspended'], 'RunnerEnded')
})

test('a room whose game was quit with onExit end is suspended for that reason', () => {
  const pod = aPod(
    merged(terminated({ exitCode: 0, message: 'the game has quit\n' }), { status: { phase: 'Succeeded' } }),
  )
  const plan = decide({ room: aRoom({}, aStatus()), pod })
  assert.deepEqual([reasons(plan)['Suspended'], plan.deletePod?.uid], ['GameQuit', 'pod-uid'])
})

test('until the relay has been heard, what was known holds; without it nothing is claimed', () => {
  const live = decide({ room: aRoom({}, aStatus()), pod: aPod(running()), info: aRoomInfo({ players: 2 }) })
  const restarted = decide({ room: stored(live), pod: aPod(running()), relayLink: 'unknown', nowMs: NOW_MS + 60_000 })
  assert.deepEqual(restarted.status, live.status)
  const lost = decide({ room: stored(live), pod: aPod(running()), relayLink: 'lost' })
  assert.deepEqual(
    [condition(lost, 'RelayConnected').status, reasons(lost)['Streaming'], condition(lost, 'Ready').reason],
    ['Unknown', 'RelayUnreachable', 'RelayUnreachable'],
  )
})

test('a picture that stands still is told as VideoStalled', () => {
  const plan = decide({
    room: aRoom({}, aStatus()),
    pod: aPod(running()),
    info: aRoomInfo({ state: 'waiting', code: 'stalled', reason: 'no picture for 5 s at stage encoder' }),
  })
  assert.match(condition(plan, 'Streaming').message ?? '', /has stalled: no picture for 5 s/)
})

test('facts of an earlier incarnation are not those of this one', () => {
  const plan = decide({
    room: aRoom({}, aStatus({ epoch: 2 })),
    pod: aPod(running(), 2),
    info: aRoomInfo({ epoch: 1 }),
  })
  assert.equal(reasons(plan)['RelayConnected'], 'WaitingForRunner')
})

test('viewers of a relay that restarts get the whole idle time to come back', () => {
  const hours = timestamp(NOW_MS - 7_200_000)
  const room = aRoom({ session: { idleTimeoutSeconds: 60 } })
  const old = { metadata: { creationTimestamp: hours } }
  const pod = aPod(merged(running(), old as object))
  const before = aStatus({ participants: { count: 2, max: 64 }, timestamps: { readyAt: hours } })
  const away = decide({
    room: { ...room, status: before },
    pod,
    relays: [aRelay({ pods: [] })],
    relayLink: 'unknown',
  })
  assert.deepEqual([away.status.participants?.count, reasons(away)['Ready']], [0, 'RelayNotReady'])
  const back = decide({ room: stored(away, room), pod, info: aRoomInfo(), nowMs: NOW_MS + 5_000 })
  assert.deepEqual([reasons(back)['Suspended'], back.wakeAtMs], ['NotSuspended', NOW_MS + 60_000])
  const late = decide({ room: stored(back, room), pod, info: aRoomInfo(), nowMs: NOW_MS + 60_000 })
  assert.equal(reasons(late)['Suspended'], 'IdleTimeout')
})

test('a suspension for a reason of another version of the operator is kept as it is stored', () => {
  const newer = { type: 'Suspended', status: 'True', reason: 'Hibernated', message: 'it hibernates' } as const
  const condition = { ...newer, lastTransitionTime: timestamp(NOW_MS), observedGeneration: 1 }
  const plan = decide({ room: aRoom({}, aStatus({ conditions: [condition] })) })
  assert.deepEqual(
    [plan.status.phase, plan.create, reasons(plan)['Suspended'], reasons(plan)['Ready']],
    ['Suspended', undefined, 'Hibernated', 'Hibernated'],
  )
})
