// SPDX-License-Identifier: Apache-2.0
// Passes and the portal's tunnel, on two real relays.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2'
import { connect } from 'node:net'
import { after, test } from 'node:test'
import type { RoomList } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import {
  type AnyClaims,
  inSeconds,
  inviteClaims,
  operatorClaims,
  type RelayProcess,
  runnerClaims,
} from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { createWebSocketStream, WebSocket } from 'ws'
import { helloText, refusal } from './support/ask.ts'
import { startMesh } from './support/mesh.ts'
import { startPublisher } from './support/publisher.ts'

const mesh = await startMesh(2)
after(async () => await mesh[Symbol.asyncDispose]())
const [origin, edge] = mesh.relays as [RelayProcess, RelayProcess]
const ROOM = 'games.portal-0123456789ab'
const ID = 'admission-1'
const WITHIN = { what: 'the relay', deadlineMs: 10_000 }

const sign = async (claims: AnyClaims): Promise<string> => await origin.keys.signWith('portal-0', claims)
const aPass = (room: string): AnyClaims => ({
  use: 'pass',
  room,
  role: 'player',
  link: [ID],
  viewer: ID,
  name: 'Ada',
  exp: inSeconds(60),
})
const bearer = async (): Promise<Record<string, string>> => ({
  authorization: `Bearer ${await sign(operatorClaims())}`,
})
const asPortal = async (method: string, path: string): Promise<Response> =>
  await fetch(origin.url + path, { method, headers: await bearer() })

async function connectPortal(
  handler: (request: Http2ServerRequest, response: Http2ServerResponse) => void,
): Promise<WebSocket> {
  const socket = new WebSocket(`${origin.url}/api/portal`, { headers: await bearer() })
  socket.once('open', () => createServer(handler).emit('connection', createWebSocketStream(socket)))
  await once(socket, 'open')
  return socket
}

test("a relay has no library until it has a portal's key", async () => {
  assert.equal((await fetch(`${origin.url}/portal/me`)).status, 204)
  await origin.keys.add('portal-0', 'portal', 'games')
  for (const { url } of mesh.relays) await waitFor(async () => (await fetch(`${url}/portal/me`)).status === 503, WITHIN)
})

test("a portal's key opens only the sessions of its namespace, and only by passes", async () => {
  for (const room of ['games.doom', 'games.portal-2', 'other.portal-0123456789ab'])
    assert.equal(
      (await refusal(origin.url, '/signal', [helloText(room, { token: await sign(aPass(room)) })])).code,
      'ERR_TOKEN_ROOM',
    )
  assert.equal(
    (await refusal(origin.url, '/signal', [helloText(ROOM, { token: await sign(inviteClaims(ROOM, 'player')) })])).code,
    'ERR_TOKEN_KEY',
  )
  for (const path of ['/api/drain', '/api/access', '/api/rooms/games.doom/close'])
    assert.equal((await asPortal('POST', path)).status, 403)
  const headers = { authorization: `Bearer ${await sign(aPass(ROOM))}` }
  await assert.rejects(once(new WebSocket(`${origin.url}/api/portal`, { headers }), 'open'), /403/)
})

test('a pass earns no links and wakes nothing, and its removal reaches a viewer on another relay', async () => {
  using publisher = startPublisher({
    url: origin.url,
    room: ROOM,
    token: await origin.keys.sign(runnerClaims(ROOM, { generation: 0 })),
  })
  await publisher.flowing()
  using viewer = new TestViewer({ url: edge.url, room: ROOM, token: await sign(aPass(ROOM)) })
  await viewer.playing()
  const { rooms } = (await (await asPortal('GET', '/api/rooms')).json()) as RoomList
  assert.deepEqual(
    rooms.map(({ passes, seats }) => [passes, seats[0]?.name]),
    [[[ID], 'Ada']],
  )
  const withVideo = async ({ url }: RelayProcess) =>
    ((await (await fetch(`${url}/api/rooms`, { headers: await bearer() })).json()) as RoomList).passesWithVideo
  assert.deepEqual([await withVideo(origin), await withVideo(edge)], [[], [ID]])
  assert.ok(viewer.messages.every((message) => !('guest' in message || 'playAlong' in message)))
  const codes = (): string =>
    viewer.messages.flatMap((message) => (message.type === 'error' ? [message.code] : [])).join()
  viewer.send({ type: 'wake' })
  viewer.send({ type: 'list-viewers' })
  await waitFor(() => codes() === 'ERR_TOKEN_USE,ERR_TOKEN_USE', WITHIN)
  await asPortal('DELETE', `/api/rooms/${ROOM}/passes/${ID}`)
  await waitFor(() => codes().endsWith('ERR_TOKEN_REMOVED'), WITHIN)
})

test('a pass that is in its room and has no media does not count as getting video', async () => {
  const socket = new WebSocket(`${origin.url}/signal`)
  await once(socket, 'open')
  socket.send(
    helloText(ROOM, {
      token: await sign({ ...aPass(ROOM), link: ['admission-2'], viewer: 'admission-2' } as AnyClaims),
    }),
  )
  await once(socket, 'message')
  const { rooms, passesWithVideo } = (await (await asPortal('GET', '/api/rooms')).json()) as RoomList
  socket.close()
  assert.deepEqual([rooms[0]?.passes, passesWithVideo], [['admission-2'], []])
})

test('a crowd of testers is told to wait, and a member at the same address is served', async () => {
  const waiting: Http2ServerResponse[] = []
  await connectPortal(({ url }, response) => (url.endsWith('play-test') ? waiting.push(response) : response.end()))
  const refusals: string[] = []
  const crowd = Array.from({ length: 600 }, async () => {
    const response = await fetch(`${origin.url}/portal/play-test`, { method: 'POST', body: '{}' })
    if (!response.ok) refusals.push(((await response.json()) as { code: string }).code)
  })
  await waitFor(() => waiting.length + refusals.length === crowd.length, WITHIN)
  const { status } = await fetch(`${origin.url}/portal/favourite`, { method: 'POST', body: '{}' })
  for (const response of waiting) response.end()
  await Promise.all(crowd)
  assert.deepEqual([status, new Set(refusals)], [200, new Set(['ERR_PORTAL_BUSY'])])
})

test('the relay names the client itself, and lets no portal serve a script or set other headers', async () => {
  await connectPortal(({ headers }, response) =>
    response
      .writeHead(200, { 'content-security-policy': '', 'access-control-allow-origin': '*' })
      .end(JSON.stringify(headers)),
  )
  const response = await fetch(`${origin.url}/portal/me`, {
    headers: { 'nestri-address': '192.0.2.1', 'x-forwarded-for': '192.0.2.1' },
  })
  assert.partialDeepStrictEqual(await response.json(), { 'nestri-address': '127.0.0.1', 'nestri-origin': origin.url })
  assert.deepEqual(
    ['content-security-policy', 'access-control-allow-origin'].map((name) => response.headers.get(name)),
    ["default-src 'none'; sandbox", null],
  )
})

test('large answers pass side by side, and a client that stops reading holds nobody up', async () => {
  const cover = Buffer.alloc(4 * 1024 * 1024, 7)
  await connectPortal((_, response) => response.end(cover))
  const stalled = await fetch(`${origin.url}/portal/covers/a`)
  for (let round = 0; round < 5; round++)
    assert.ok(cover.equals(await (await fetch(`${origin.url}/portal/covers/a`)).bytes()))
  await stalled.body?.cancel()
})

const head = (line: string, ...headers: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: a', ...headers, '', ''].join('\r\n')
const UNUSUAL = {
  'GETs with a body': `${head('GET /portal/me', 'Content-Length: 1')}x`,
  'DELETEs with a body': `${head('DELETE /portal/me', 'Content-Length: 1')}x`,
  'broken-off POSTs': `${head('POST /portal/read-invite', 'Content-Length: 50')}{`,
  'GETs whose clients leave at once': head('GET /portal/me'),
  'event streams whose clients leave at once': head('GET /portal/events'),
  'GETs with 200 headers': head('GET /portal/me', ...Array.from({ length: 200 }, (_, i) => `x-${i}: 1`)),
  'GETs with odd headers': head('GET /portal/me', 'Priority: ?!', 'X-A: \té\t', 'X-B:', 'Trailer: x'),
}

for (const [what, bytes] of Object.entries(UNUSUAL)) {
  test(`an event stream outlives 1,500 ${what}`, async () => {
    let page: Http2ServerResponse | undefined
    await connectPortal((request, response) => {
      page ??= response
      if (request.url.endsWith('events')) response.write('first ')
      else request.resume().once('end', () => response.end())
    })
    const events = await fetch(`${origin.url}/portal/events`)
    const sendOne = async (): Promise<unknown> =>
      await once(connect(origin.port, '127.0.0.1').end(bytes).resume(), 'close')
    for (let round = 0; round < 30; round++) {
      await Promise.allSettled(Array.from({ length: 50 }, sendOne))
      assert.equal((await fetch(`${origin.url}/portal/me`)).status, 200)
    }
    page?.end('last')
    assert.equal(await events.text(), 'first last')
  })
}

test('the portal learns that a page has closed its event stream', async () => {
  let isClosed = false
  await connectPortal((_, response) => response.once('close', () => (isClosed = true)).write('first'))
  await (await fetch(`${origin.url}/portal/events`)).body?.cancel()
  await waitFor(() => isClosed, WITHIN)
})

test('a portal that dies or sends garbage in the middle of requests fails only those', async () => {
  for (let round = 0; round < 20; round++) {
    const socket = await connectPortal(({ url }, response) => {
      if (url.endsWith('events')) response.write('data: 1\n\n')
      else if (round % 2 === 0) socket.terminate()
      else socket.send(Buffer.alloc(64, round))
    })
    const events = await fetch(`${origin.url}/portal/events`)
    assert.equal(
      (await fetch(`${origin.url}/portal/play`, { method: 'POST', body: 'x'.repeat(round * 5_000) })).status,
      503,
    )
    await Promise.allSettled([events.text()])
    socket.terminate()
  }
  assert.equal(origin.child.status, undefined)
})
