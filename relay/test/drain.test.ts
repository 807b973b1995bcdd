// SPDX-License-Identifier: Apache-2.0
// What a relay takes in: nobody new while it drains, no more than it is told, and what operators are told of refusals.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { roomList } from '@nestri/protocol'
import type { EncoderInfo, RoomList } from '@nestri/protocol'
import { describeExit, waitFor, withDeadline } from '@nestri/runtime'
import { inviteClaims, operatorClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import * as v from 'valibot'
import { announceText, helloText, refusal } from './support/ask.ts'
import { startPublisher } from './support/publisher.ts'

async function ask(relay: RelayProcess, path: string, method = 'GET'): Promise<{ status: number; body: unknown }> {
  const authorization = `Bearer ${await relay.keys.sign(operatorClaims())}`
  const response = await fetch(`${relay.url}${path}`, { method, headers: { authorization } })
  const text = await response.text()
  return { status: response.status, body: text.startsWith('{') ? (JSON.parse(text) as unknown) : text }
}

async function list(relay: RelayProcess): Promise<RoomList> {
  return v.parse(roomList, (await ask(relay, '/api/rooms')).body)
}

test('a relay that drains keeps its rooms and their people, takes in nobody new, and says so', async () => {
  await using relay = await startRelay()
  const { url, keys } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
  await viewer.playing()
  assert.equal((await fetch(`${url}/api/drain`, { method: 'POST' })).status, 401)
  assert.equal((await ask(relay, '/api/drain')).status, 405)
  for (const _ of ['once', 'twice']) {
    const { status, body } = await ask(relay, '/api/drain', 'POST')
    assert.deepEqual([status, body], [200, { draining: true, rooms: 1, viewers: 1 }])
  }
  const readyz = await fetch(`${url}/readyz`)
  assert.deepEqual([readyz.status, ((await readyz.json()) as { code: string }).code], [503, 'ERR_DRAINING'])
  assert.equal((await list(relay)).draining, true)
  await viewer.playing()

  const runner = announceText('other', { token: await keys.sign(runnerClaims('other')) })
  assert.deepEqual(await refusal(url, '/runner', [runner]), { code: 'ERR_DRAINING', final: false, close: 1013 })
  const hello = helloText('demo', { token: await keys.sign(inviteClaims('demo', 'spectator')) })
  assert.deepEqual(await refusal(url, '/signal', [hello]), { code: 'ERR_DRAINING', final: false, close: 1001 })

  const { resume } = await viewer.message('resume-token').catch(async () => await viewer.message('welcome'))
  viewer.socket.terminate()
  using back = new TestViewer({ url, room: 'demo', resume })
  await back.playing()
  publisher.socket.terminate()
  using again = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await again.flowing()

  const { body } = await ask(relay, '/api/drain', 'DELETE')
  assert.equal((body as { draining: boolean }).draining, false)
  assert.equal((await fetch(`${url}/readyz`)).status, 200)
  using other = startPublisher({ url, room: 'other', token: await keys.sign(runnerClaims('other')) })
  await other.flowing()
})

test('on SIGTERM a relay with a time for draining goes on until its runners have left, whoever still watches', async () => {
  await using relay = await startRelay({ NESTRI_DRAIN_SECONDS: '60' })
  const { url, keys } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
  await viewer.playing()
  process.kill(relay.child.pid ?? 0, 'SIGTERM')
  await waitFor(async () => (await fetch(`${url}/readyz`)).status === 503, { what: 'draining', deadlineMs: 5_000 })
  await viewer.playing()
  assert.equal(relay.child.status, undefined)
  publisher.send({ type: 'bye', reason: 'over' })
  assert.equal(describeExit(await withDeadline(relay.child.exited, 10_000, 'the end')), 'exit code 0')
})

test('the time for draining is a bound', async () => {
  await using relay = await startRelay({ NESTRI_DRAIN_SECONDS: '1' })
  const { url, keys } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  process.kill(relay.child.pid ?? 0, 'SIGTERM')
  assert.equal(describeExit(await withDeadline(relay.child.exited, 10_000, 'the end')), 'exit code 0')
  assert.equal(await publisher.closed, 1001)
})

test('a relay takes as many rooms and viewers as it is told, and a runner that finds no place may come back', async () => {
  await using relay = await startRelay({ NESTRI_MAX_ROOMS: '1', NESTRI_MAX_VIEWERS: '1' })
  const { url, keys } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using viewer = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
  await viewer.playing()
  const second = helloText('demo', { token: await keys.sign(inviteClaims('demo', 'spectator')) })
  assert.equal((await refusal(url, '/signal', [second])).code, 'ERR_RELAY_FULL')
  const runner = announceText('other', { token: await keys.sign(runnerClaims('other')) })
  assert.deepEqual(await refusal(url, '/runner', [runner]), { code: 'ERR_RELAY_FULL', final: false, close: 1013 })
})

test('an operator sees the state of each room by a stable code, and which runners were refused', async () => {
  await using relay = await startRelay({ NESTRI_MAX_ROOMS: '0' })
  const { url, keys } = relay
  const strange = announceText('demo', { epoch: 3, token: await keys.sign(runnerClaims('demo')) })
  assert.equal((await refusal(url, '/runner', [strange])).code, 'ERR_TOKEN_ROOM')
  const [refused] = (await list(relay)).refusals
  assert.deepEqual([refused?.room, refused?.epoch, refused?.code, refused?.count], ['demo', 3, 'ERR_TOKEN_ROOM', 1])
  const anybody = (await (await fetch(`${url}/api/rooms`)).json()) as RoomList
  assert.deepEqual(anybody.refusals, [], 'nobody else is told')

  const status = async (state: string, code: string): Promise<RoomList['rooms'][number]> =>
    await waitFor(async () => (await list(relay)).rooms.find((room) => room.state === state && room.code === code), {
      what: `${state} ${code}`,
      deadlineMs: 10_000,
    })
  using viewer = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
  await status('waiting', 'not-announced')
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.message('admitted')
  assert.deepEqual((await list(relay)).refusals, [])
  const live = await status('live', 'live')
  assert.deepEqual([live.epoch, live.players, live.spectators, live.reason], [1, 1, 0, ''])
  assert.match(live.id, /^[0-9A-Z]{26}$/)
  const encoder: Omit<EncoderInfo, 'fallbackReason'> = {
    name: 'x264enc',
    codec: 'h264',
    type: 'software',
    memory: 'system',
    rejected: [],
  }
  publisher.send({ type: 'encoder', encoder: { ...encoder, fallbackReason: 'no GPU' } })
  await waitFor(async () => (await list(relay)).rooms[0]?.encoder?.fallbackReason === 'no GPU', {
    what: 'the encoder',
    deadlineMs: 5_000,
  })
  publisher.send({ type: 'interrupted', reason: 'no picture for 5 s (encoder)', stalled: true })
  const stalled = await status('waiting', 'stalled')
  assert.equal(stalled.reason, 'no picture for 5 s (encoder)')
  publisher.send({ type: 'bye', reason: 'the game ended' })
  await status('waiting', 'runner-left')
  await ask(relay, '/api/rooms/demo/close', 'POST')
  await status('ended', 'closed')
  assert.equal((await viewer.message('error')).code, 'ERR_ROOM_CLOSED')
})
