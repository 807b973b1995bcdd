// SPDX-License-Identifier: Apache-2.0
// Revoked, removed and expired links and copied runner tokens, on two real relays with media and input.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { encodeInput, waitStatusPath } from '@nestri/protocol'
import type { InviteClaims, ListedViewer, RoomAccess, RunnerClaims } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inSeconds, inviteClaims, operatorClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { decodeJwt } from 'jose'
import { helloText, refusal } from './support/ask.ts'
import { drive } from './support/driving.ts'
import { ask, makeOffer, newPeer } from './support/http-sessions.ts'
import { startMesh } from './support/mesh.ts'
import type { TestMesh } from './support/mesh.ts'
import { startPublisher } from './support/publisher.ts'
import type { Publisher } from './support/publisher.ts'

const WITHIN_MS = 2_000
let mesh: TestMesh
let origin: RelayProcess
let edge: RelayProcess

before(async () => {
  mesh = await startMesh(2)
  ;[origin, edge] = mesh.relays as [RelayProcess, RelayProcess]
})
after(async () => await mesh[Symbol.asyncDispose]())

async function asOperator(relay: RelayProcess, method: string, path: string, body?: object): Promise<Response> {
  const headers = { authorization: `Bearer ${await relay.keys.sign(operatorClaims())}` }
  return await fetch(`${relay.url}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
}

async function update(relay: RelayProcess, room: string, change: Partial<RoomAccess>): Promise<void> {
  const rooms = [{ room, uid: `uid-${room}`, generation: 1, epoch: 1, removedLinks: [], ...change }]
  assert.equal((await asOperator(relay, 'POST', '/api/access', { rooms })).status, 200)
}

async function join(
  { url, keys }: RelayProcess,
  room: string,
  change: Partial<InviteClaims> = {},
): Promise<TestViewer> {
  return new TestViewer({ url, room, token: await keys.sign(inviteClaims(room, 'player', change)) })
}

async function publish(
  { url, keys }: RelayProcess,
  room: string,
  change: Partial<RunnerClaims> = {},
): Promise<Publisher> {
  return startPublisher({ url, room, epoch: change.epoch ?? 1, token: await keys.sign(runnerClaims(room, change)) })
}

async function refused({ url }: RelayProcess, room: string, tokens: object): Promise<string> {
  return (await refusal(url, '/signal', [helloText(room, tokens)])).code
}

/** The viewer is told why within 2 s. While `other` goes on playing, it then gets no packet and its keys do not arrive. */
async function assertCutOff(viewer: TestViewer, code: string, other: TestViewer, runner: Publisher): Promise<void> {
  const { viewer: id } = await viewer.message('welcome')
  await viewer.message('error', (error) => error.code === code && error.final, WITHIN_MS)
  await other.playing(20)
  const [packets, inputs] = [viewer.videoPackets, runner.inputs.length]
  viewer.press(encodeInput({ type: 'key', code: 30, pressed: true, seq: 1 }))
  await other.playing(20)
  assert.equal(viewer.videoPackets, packets)
  assert.deepEqual(
    runner.inputs.slice(inputs).filter((input) => input.viewer === id),
    [],
  )
}

test('revoking disconnects viewers on every relay, frees their seat, and leaves the runner connected', async () => {
  using runner = await publish(origin, 'live')
  using player = await join(edge, 'live')
  await player.playing()
  await drive(player, runner)
  using spectator = await join(origin, 'live', { role: 'spectator' })
  using owner = await join(origin, 'live', { generation: 2 })
  await Promise.all([spectator.playing(), owner.playing()])
  const invite = await origin.keys.sign(inviteClaims('live', 'spectator'))
  const whep = await ask(`${origin.url}/whep/live`, { token: invite })
  assert.equal(whep.status, 201)
  await update(origin, 'live', { generation: 2 })
  await Promise.all(
    [player, spectator].map(async (one) => await assertCutOff(one, 'ERR_TOKEN_GENERATION', owner, runner)),
  )
  await drive(owner, runner)
  assert.equal((await origin.room('live'))?.spectators, 0, 'the WHEP player is gone too')
  const list = await fetch(`${origin.url}/api/rooms`, { headers: { authorization: `Bearer ${invite}` } })
  assert.equal(list.status, 403)
})

test('a revoked link that is opened while the room sleeps does not play when the room is woken', async () => {
  using early = await join(origin, 'asleep')
  await early.message('welcome')
  // Operators of earlier releases send only the outlook.
  await asOperator(origin, 'POST', waitStatusPath('asleep', { state: 'asleep', generation: 2 }))
  await early.message('error', ({ code }) => code === 'ERR_TOKEN_GENERATION', WITHIN_MS)
  using former = await join(origin, 'asleep')
  assert.equal((await former.message('error')).code, 'ERR_TOKEN_GENERATION')
  using owner = await join(origin, 'asleep', { generation: 2 })
  using runner = await publish(origin, 'asleep', { epoch: 2, generation: 2 })
  await owner.playing()
  await drive(owner, runner)
})

test('a copied runner token is refused after revocation, without ending the real runner', async () => {
  using runner = await publish(origin, 'copied')
  await runner.flowing()
  runner.send({ type: 'renew', token: await origin.keys.sign(runnerClaims('copied', { generation: 2 })) })
  using owner = await join(edge, 'copied', { generation: 2 })
  await owner.playing()
  for (const relay of [origin, edge]) {
    using copy = await publish(relay, 'copied')
    // Not final: the real runner has this token too, until its file is replaced.
    assert.partialDeepStrictEqual(await copy.message('error'), { code: 'ERR_TOKEN_GENERATION', final: false })
  }
  await drive(owner, runner)
})

test('a copied runner token is dropped when its session ends, and refused by WHIP too', async () => {
  using copy = await publish(edge, 'ended')
  await copy.flowing()
  await update(origin, 'ended', { epoch: 2 })
  assert.equal((await copy.message('error', WITHIN_MS)).code, 'ERR_ROOM_TAKEN')
  using again = await publish(origin, 'ended')
  assert.equal((await again.message('error')).code, 'ERR_ROOM_TAKEN')
  const peer = newPeer()
  const { sdp } = await makeOffer(peer, 'SendOnly').finally(() => peer.close())
  const token = await origin.keys.sign(runnerClaims('ended'))
  assert.equal((await ask(`${origin.url}/whip/ended`, { token, type: 'application/sdp', body: sdp })).status, 409)
})

test('the first seat removes a friend on another relay, with the links that the friend gave away', async () => {
  using runner = await publish(origin, 'friends', { seats: 2 })
  using host = await join(edge, 'friends')
  await host.playing()
  const { playAlong: token = '' } = await host.message('welcome')
  using friend = new TestViewer({ url: origin.url, room: 'friends', token })
  await friend.playing()
  await drive(friend, runner)
  const { viewer, resume, playAlong } = await friend.message('welcome')
  friend.send({ type: 'remove-viewer', viewer: (await host.message('welcome')).viewer })
  assert.equal((await friend.message('error')).code, 'ERR_SEAT')
  host.send({ type: 'remove-viewer', viewer })
  await assertCutOff(friend, 'ERR_TOKEN_REMOVED', host, runner)
  for (const tokens of [{ token }, { resume }, { token: playAlong }]) {
    for (const relay of [origin, edge]) assert.equal(await refused(relay, 'friends', tokens), 'ERR_TOKEN_REMOVED')
  }
  const { removals = [] } = await origin.list()
  assert.equal(removals.find(({ room }) => room === 'friends')?.links.length, 1, 'the operator can store it')
})

test('what a link has given ends with the link, while its viewer plays on', async () => {
  using runner = await publish(origin, 'expiry')
  const exp = inSeconds(3)
  using player = await join(origin, 'expiry', { exp })
  const { resume, guest = '', playAlong = '' } = await player.message('welcome')
  assert.deepEqual(
    [resume, guest, playAlong].map((token) => decodeJwt(token).exp),
    [exp, exp, exp],
  )
  await waitFor(() => inSeconds(0) >= exp, { what: 'the expiry', deadlineMs: 10_000 })
  player.send({ type: 'wake' })
  assert.partialDeepStrictEqual(await player.message('error'), { code: 'ERR_TOKEN_EXPIRED', final: false })
  player.send({ type: 'new-links' })
  await player.message('resume-token', (tokens) => tokens.guest === undefined && tokens.playAlong === undefined)
  await player.playing()
  await drive(player, runner)
})

test('revocation and removal by the operator hold after a crash of a relay that stands alone', async () => {
  await using relay = await startRelay({ NESTRI_WORKERS: '1' })
  await update(relay, 'revoked', { generation: 2 })
  const token = await relay.keys.sign(inviteClaims('alone', 'spectator'))
  using friend = new TestViewer({ url: relay.url, room: 'alone', token })
  const { viewer, resume } = await friend.message('welcome')
  const path = '/api/rooms/alone/viewers'
  const { viewers } = (await (await asOperator(relay, 'GET', path)).json()) as { viewers: ListedViewer[] }
  assert.deepEqual(viewers, [{ viewer, role: 'spectator', removable: true, others: 0 }])
  for (const [method, to] of [
    ['GET', path],
    ['DELETE', `${path}/${viewer}`],
    ['POST', '/api/access'],
  ] as const) {
    assert.equal((await ask(`${relay.url}${to}`, { method, token })).status, 403, `${method} ${to} with a link`)
  }
  assert.equal((await asOperator(relay, 'DELETE', `${path}/nobody`)).status, 404)
  assert.equal((await asOperator(relay, 'POST', '/api/access', { rooms: [{ room: 'alone' }] })).status, 400)
  assert.equal((await asOperator(relay, 'DELETE', `${path}/${viewer}`)).status, 200)
  await relay.crashAndRestart()
  for (const tokens of [{ token }, { resume }]) assert.equal(await refused(relay, 'alone', tokens), 'ERR_TOKEN_REMOVED')
  const old = await relay.keys.sign(inviteClaims('revoked', 'player'))
  assert.equal(await refused(relay, 'revoked', { token: old }), 'ERR_TOKEN_GENERATION')
})

test('the link of a room that was deleted and applied again waits for its runner, and the old runner stays out', async () => {
  const room = 'applied-again'
  await update(origin, room, {})
  const oldToken = await origin.keys.sign(runnerClaims(room))
  using old = startPublisher({ url: origin.url, room, token: oldToken })
  await old.flowing()
  assert.equal((await asOperator(origin, 'POST', `/api/rooms/${room}/close`)).status, 200)
  const token = await origin.keys.sign(inviteClaims(room, 'player'))
  assert.equal(await refused(origin, room, { token }), 'ERR_ROOM_CLOSED')

  await update(origin, room, { uid: 'second' })
  using viewer = await join(origin, room)
  assert.equal((await viewer.message('room-state')).state, 'waiting')
  using straggler = startPublisher({ url: origin.url, room, token: oldToken })
  assert.equal((await straggler.message('error')).code, 'ERR_ROOM_TAKEN')
  using _runner = await publish(origin, room, { uid: 'second' })
  await viewer.playing()
})
