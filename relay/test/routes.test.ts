// SPDX-License-Identifier: Apache-2.0
// Every method and path of the route table against every kind of caller, on a real relay.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFile, rm } from 'node:fs/promises'
import { type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { after, test } from 'node:test'
import { hashOf, waitFor } from '@nestri/runtime'
import { inSeconds, inviteClaims, makeKeys, MESH_KID, operatorClaims, runnerClaims, startRelay } from '@nestri/testing'
import { WebSocket } from 'ws'
import { newSecret } from '../src/auth/short-links.ts'
import { ROUTES } from '../src/http/route-table.ts'
import { announceText, helloText } from './support/ask.ts'
import { aFolder } from './support/mesh-node.ts'
import { startPublisher } from './support/publisher.ts'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const keys = await makeKeys(stack.use(await aFolder()).path)
const foreignKeys = await makeKeys(stack.use(await aFolder()).path)
for (const name of ['ada', 'bo']) {
  await keys.add(name, 'home')
  await keys.add(`portal-${name}`, 'portal', name)
}
const relay = stack.use(
  await startRelay({ NESTRI_WORKERS: '1', NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }, undefined, keys),
)
const operator = await keys.sign(operatorClaims())
const OFFER = await readFile(new URL('../src/sdp/golden/webrtcbin-1.22.offer.sdp', import.meta.url), 'utf8')
const ID = 'admission-1'
const WITHIN = { what: 'the relay', deadlineMs: 30_000 }

/** A token of each kind. `ada` is the room's home and namespace. */
async function tokensFor(room: string): Promise<Record<string, string | undefined>> {
  const link = { room, generation: 1, exp: inSeconds(600) }
  return {
    nobody: undefined,
    garbage: 'garbage',
    unknownShortLink: newSecret(),
    forged: await foreignKeys.sign(operatorClaims()),
    signedByRelay: await keys.signWith(MESH_KID, operatorClaims()),
    expired: await keys.sign({ ...operatorClaims(), exp: inSeconds(-3_600) }),
    pass: await keys.signWith('portal-ada', { use: 'pass', room, role: 'player', link: [ID], exp: inSeconds(60) }),
    spectator: await keys.sign(inviteClaims(room, 'spectator')),
    player: await keys.sign(inviteClaims(room, 'player')),
    guest: await keys.signWith(MESH_KID, { ...link, use: 'guest', role: 'spectator' }),
    playAlong: await keys.signWith(MESH_KID, { ...link, use: 'play-along', role: 'player', parents: [ID] }),
    resume: await keys.signWith(MESH_KID, { ...link, use: 'resume', role: 'player', viewer: ID }),
    otherPlayer: await keys.sign(inviteClaims('bo.kart', 'player')),
    runner: await keys.sign(runnerClaims(room, { generation: 0 })),
    otherRunner: await keys.sign(runnerClaims('bo.kart')),
    operator,
    portal: await keys.signWith('portal-ada', operatorClaims()),
    otherPortal: await keys.signWith('portal-bo', operatorClaims()),
    home: await keys.signWith('ada', operatorClaims()),
    otherHome: await keys.signWith('bo', operatorClaims()),
    // Last, because a room with short links refuses other links.
    shortLink: newSecret(),
  }
}

const ALL = Object.keys(await tokensFor('ada.kart'))
const LINKS = ['spectator', 'player', 'guest', 'playAlong', 'shortLink']
const OWNERS = ['operator', 'portal', 'home']
const READERS = [
  'nobody',
  ...LINKS,
  ...OWNERS,
  'resume',
  'runner',
  'otherPlayer',
  'otherRunner',
  'otherPortal',
  'otherHome',
]
/** Who is admitted, and the status that they get. Written apart from the table, so that a wrong row fails. */
const EXPECTED: Record<keyof typeof ROUTES, [callers: string[], status: number]> = {
  // The offer is empty.
  publish: [['runner'], 400],
  play: [[...LINKS, 'pass'], 201],
  mediaSession: [['spectator'], 200],
  mediaOptions: [READERS, 204],
  mediaProbe: [ALL, 200],
  // No portal is connected.
  readPortal: [ALL, 503],
  commandPortal: [ALL, 503],
  lostSocket: [ALL, 426],
  health: [ALL, 200],
  ready: [ALL, 200],
  rooms: [READERS, 200],
  drain: [['operator'], 200],
  access: [['operator'], 200],
  close: [['operator'], 200],
  move: [['operator'], 200],
  outlook: [['operator'], 200],
  viewers: [['operator'], 200],
  // The room has no such viewer.
  removeViewer: [['operator'], 404],
  links: [OWNERS, 200],
  removePass: [OWNERS, 200],
  endRunner: [OWNERS, 200],
  page: [ALL, 200],
  files: [ALL, 200],
  viewerSocket: [[...LINKS, 'pass'], 101],
  runnerSocket: [['runner'], 101],
  // The first home takes the library.
  portalSocket: [[...OWNERS, 'otherPortal'], 101],
  // Tokens mean nothing here. mesh-strangers.test.ts covers the handshake that follows.
  meshSocket: [ALL, 101],
}
const NEED_MEDIA = ['play', 'close', 'move', 'outlook', 'viewers', 'removeViewer']
const BODIES: Record<string, string> = { access: '{"rooms":[]}', links: '{"uid":"u","generation":0,"links":[]}' }

const bearer = (token?: string): Record<string, string> =>
  token === undefined ? {} : { authorization: `Bearer ${token}` }
let roomCount = 0
const newRoom = (): string => `ada.portal-${String(roomCount++).padStart(12, '0')}`
const fill = (path: string, room: string): string =>
  path.replace('<room>', room).replace(/<\w+>/, ID).replace('*', 'index.html')

async function ask(method: string, path: string, headers: Record<string, string>, body = ''): Promise<IncomingMessage> {
  const asked = request(`${relay.url}${path}?state=asleep&generation=1`, {
    method,
    agent: false,
    headers: { 'content-type': 'application/sdp', ...headers },
  })
  const [response] = (await once(asked.end(body), 'response')) as [IncomingMessage]
  await text(response)
  return response
}

/** 101 if the socket opens and the token in its first message is accepted, and 403 if either is refused. */
async function connect(path: string, room: string, token: string | undefined): Promise<number> {
  const socket = new WebSocket(relay.url + path, { headers: bearer(token) })
  try {
    await once(socket, 'open')
    const first = { '/signal': helloText, '/runner': announceText }[path]
    if (first === undefined) return 101
    socket.send(first(room, { token }))
    const [answer] = (await once(socket, 'message')) as [Buffer]
    assert.match(String(answer), /"(welcome|admitted|ERR_TOKEN_\w+)"/)
    return answer.includes('ERR_TOKEN_') ? 403 : 101
  } catch (error) {
    assert.match(String(error), /server response: 40[139]/)
    return 403
  } finally {
    socket.terminate()
  }
}

async function listLink(room: string, secret: string, token = operator): Promise<number | undefined> {
  const list = { uid: `uid-${room}`, generation: 0, links: [{ hash: hashOf(secret), role: 'player' }] }
  return (await ask('PUT', `/api/rooms/${room}/links`, bearer(token), JSON.stringify(list))).statusCode
}

async function checkCallers(name: keyof typeof ROUTES, method: string, pattern: string): Promise<void> {
  const room = newRoom()
  const [path, tokens] = [fill(pattern, room), await tokensFor(room)]
  using publisher = NEED_MEDIA.includes(name)
    ? startPublisher({ url: relay.url, room, token: tokens['runner'] ?? '' })
    : undefined
  await publisher?.flowing()
  const [callers, status] = EXPECTED[name]
  // Only an endpoint's OPTIONS reads the token, to hand out ICE servers.
  const admitted = pattern.endsWith('<session>') ? ALL : callers
  for (const [kind, token] of Object.entries(tokens)) {
    if (kind === 'shortLink') assert.equal(await listLink(room, token ?? ''), 200)
    const got =
      method === 'WS'
        ? await connect(path, room, token)
        : (await ask(method, path, bearer(token), BODIES[name])).statusCode
    assert.ok(admitted.includes(kind) ? got === status : got === 401 || got === 403, `${kind} got ${got}`)
  }
}

/** A session is hidden from all but its creator, who is asked last because DELETE ends it. */
async function checkSession(method: string, pattern: string): Promise<void> {
  const room = newRoom()
  const tokens = await tokensFor(room)
  const isWhip = pattern.startsWith('/whip')
  const [endpoint, creator] = isWhip ? ['/whip/', tokens['runner']] : ['/whep/', tokens['spectator']]
  using publisher = isWhip ? undefined : startPublisher({ url: relay.url, room, token: tokens['runner'] ?? '' })
  await publisher?.flowing()
  const created = await ask('POST', endpoint + room, bearer(creator), isWhip ? OFFER : '')
  assert.equal(created.statusCode, 201)
  const restart = { 'content-type': 'application/trickle-ice-sdpfrag', 'if-match': '*' }
  for (const token of [...Object.values(tokens).filter((one) => one !== creator), creator]) {
    const { statusCode } = await ask(method, `${endpoint}${created.headers.location}`, { ...bearer(token), ...restart })
    assert.equal(statusCode, token === creator ? 200 : 404)
  }
}

for (const name of Object.keys(ROUTES) as (keyof typeof ROUTES)[]) {
  const { methods, paths, caller, maxBodyBytes, perSecond } = ROUTES[name]
  for (const [method, pattern] of methods.flatMap((one) => paths.map((path) => [one, path] as const))) {
    test(`${method} ${pattern} admits only its callers, within its limits`, async () => {
      await (name === 'mediaSession' ? checkSession(method, pattern) : checkCallers(name, method, pattern))
      if (method === 'WS') return
      const path = fill(pattern, newRoom())
      const status = async (headers: Record<string, string>): Promise<number | undefined> =>
        (await ask(method, path, { ...bearer(operator), ...headers }, BODIES[name])).statusCode
      assert.equal(await status({ 'content-length': String(maxBodyBytes + 1) }), 413)
      if (caller === 'operator' || caller === 'owner')
        assert.equal(await status({ origin: 'https://other.example' }), 403)
    })
  }
  if (!Number.isFinite(perSecond)) continue
  test(`${paths[0]} limits the rate of each caller on its own`, async () => {
    await using frozen = await startRelay(
      { NESTRI_WORKERS: '1', NODE_OPTIONS: '--import=data:text/javascript,performance.now=()=>0' },
      undefined,
      keys,
    )
    const url = frozen.url + fill(paths[0] ?? '', newRoom())
    const status = async (token?: string): Promise<number> => {
      const response = await fetch(url, {
        method: methods[0] ?? '',
        headers: bearer(token),
        body: BODIES[name] ?? null,
      })
      await response.text()
      return response.status
    }
    const { home, portal } = await tokensFor('ada.kart')
    for (let i = 0; i < perSecond; i++) assert.equal(await status(home), 200)
    assert.deepEqual([await status(home), await status(portal)], [429, 200])
  })
}

test("a home cannot take over another home's short link", async () => {
  const secret = newSecret()
  const { home, otherHome } = await tokensFor('ada.doom')
  assert.equal(await listLink('ada.doom', secret, home), 200)
  assert.equal(await listLink('bo.other', secret, otherHome), 403)
  assert.equal((await ask('POST', '/whep/bo.other', bearer(secret))).statusCode, 403)
  assert.equal(await connect('/signal', 'ada.doom', secret), 101)
})

test('a machine whose home was removed keeps its links under a new one', async () => {
  const secret = newSecret()
  const { home, otherHome } = await tokensFor('bo.doom')
  assert.equal(await listLink('bo.doom', secret, otherHome), 200)
  await rm(`${keys.folder}/bo.json`)
  await waitFor(async () => (await listLink('ada.moved', secret, home)) === 200, WITHIN)
})
