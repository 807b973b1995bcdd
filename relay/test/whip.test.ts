// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { MAX_SDP_CHARS } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, operatorClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { openBrowser, startClient } from './support/http-clients.ts'
import { ask, makeOffer, newPeer, sendVideo } from './support/http-sessions.ts'
import type { Answered, Asked } from './support/http-sessions.ts'
import { startPublisher } from './support/publisher.ts'
import type { Publisher } from './support/publisher.ts'

const SDP = 'application/sdp'
const FRAGMENT = 'application/trickle-ice-sdpfrag'

describe('a relay that is asked by WHIP', () => {
  let relay: RelayProcess
  let offer = ''
  let twice: Publisher
  const [peer, silentPeer] = [newPeer(), newPeer()]
  before(async () => {
    relay = await startRelay()
    offer = (await makeOffer(peer, 'SendOnly')).sdp
    // These take their time to be missed: the last tests look after them.
    const token = await relay.keys.sign(runnerClaims('twice'))
    twice = startPublisher({ url: relay.url, room: 'twice', token, abandoned: offer })
    await twice.flowing()
    assert.equal((await post('absent')).status, 201)
    // This one insists on being the server of DTLS, as ffmpeg does.
    const passive = (await makeOffer(silentPeer, 'SendOnly')).sdp.replaceAll('a=setup:actpass', 'a=setup:passive')
    const { status, text } = await post('silent', { body: passive })
    assert.equal(status, 201)
    silentPeer.setRemoteDescription(text, 'answer')
    await waitFor(() => silentPeer.state() === 'connected', { what: 'a silent publisher', deadlineMs: 5_000 })
  })
  after(async () => {
    peer.close()
    silentPeer.close()
    twice[Symbol.dispose]()
    await relay[Symbol.asyncDispose]()
  })
  const post = async (room: string, asked: Asked = {}): Promise<Answered> => {
    const token = await relay.keys.sign(runnerClaims(room))
    return await ask(`${relay.url}/whip/${room}`, { token, type: SDP, body: offer, ...asked })
  }
  /** Relative to the endpoint, so that it holds behind a proxy's path. */
  const sessionOf = ({ headers }: Answered, endpoint = '/whip/room'): string => {
    const location = headers.get('location') ?? ''
    assert.doesNotMatch(location, /^\/|:/)
    return new URL(location, `${relay.url}${endpoint}`).href
  }

  test('a WHIP client of others publishes a room, restarts ICE and ends', async () => {
    const { url, keys } = relay
    await using browser = await openBrowser()
    const publisher = await startClient(browser, 'whip', {
      url,
      room: 'demo',
      token: await keys.sign(runnerClaims('demo')),
    })
    await publisher.flowing()
    using viewer = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
    await viewer.playing(30)
    assert.ok(viewer.audioPackets > 0)
    await publisher.restart()
    await viewer.playing(30)
    await publisher.stop()
    const ended = await viewer.message('room-state', ({ state }) => state === 'waiting')
    assert.match(ended.reason, /closed its connection|goodbye/)
    await waitFor(async () => (await relay.room('demo'))?.code === 'runner-left', {
      what: 'the end',
      deadlineMs: 3_000,
    })
  })

  test('a publisher with the WebRTC library of OBS is seen', async () => {
    const obs = newPeer()
    const { sdp, track } = await makeOffer(obs, 'SendOnly')
    const made = await post('obs', { body: sdp })
    assert.equal(made.status, 201)
    using _video = sendVideo(track)
    obs.setRemoteDescription(made.text, 'answer')
    const token = await relay.keys.sign(inviteClaims('obs', 'spectator'))
    using viewer = new TestViewer({ url: relay.url, room: 'obs', token })
    await viewer.playing(30)
    assert.ok(viewer.keyFrames > 0)
    const { status } = await ask(sessionOf(made), {
      method: 'DELETE',
      token: await relay.keys.sign(runnerClaims('obs')),
    })
    assert.equal(status, 200)
    await viewer.message('room-state', ({ reason }) => reason.includes('it said goodbye'))
    obs.close()
  })

  test('a publisher whose certificate is not that of its offer is not taken for one that cannot be reached', async () => {
    const peer = newPeer()
    const { sdp } = await makeOffer(peer, 'SendOnly')
    const body = sdp.replaceAll(/(?<=a=fingerprint:sha-256 )\S+/g, (own) => own.replaceAll(/\w/g, '0'))
    const answer = (await post('other-certificate', { body })).text
    // The handshake can fail before libdatachannel has added a second candidate, and adding that one then throws.
    const udp = /^a=candidate:\S+ \d+ udp .*\r\n/im.exec(answer)?.[0] ?? assert.fail(answer)
    peer.setRemoteDescription(
      answer.replaceAll(/^a=candidate:.*\r\n/gm, (line) => (line === udp ? line : '')),
      'answer',
    )
    const isLost = async (): Promise<boolean> => (await relay.room('other-certificate'))?.code === 'runner-lost'
    await waitFor(isLost, { what: 'the end of the room', deadlineMs: 20_000, everyMs: 100 })
    assert.match((await relay.room('other-certificate'))?.reason ?? '', /encryption \(DTLS\) failed/)
    peer.close()
  })

  test('is found at the address that other servers have, too', async () => {
    const token = await relay.keys.sign(runnerClaims('turned'))
    const made = await ask(`${relay.url}/turned/whip`, { token, type: SDP, body: offer })
    assert.equal(made.status, 201)
    const session = sessionOf(made, '/turned/whip')
    assert.match(session, /\/whip\/turned\/[^/]+$/)
    assert.equal((await ask(session, { method: 'DELETE', token })).status, 200)
  })

  const refusals: [name: string, status: number, code: string, asked: () => Promise<Asked> | Asked][] = [
    ['no offer', 400, 'ERR_SDP', () => ({ body: 'v=0' })],
    ['another type', 415, 'ERR_MEDIA_TYPE', () => ({ type: 'application/json' })],
    ['a huge body', 413, 'ERR_MESSAGE_SIZE', () => ({ body: 'x'.repeat(MAX_SDP_CHARS + 1) })],
    ['PUT', 405, 'ERR_METHOD', () => ({ method: 'PUT' })],
    ['a page of others', 403, 'ERR_ORIGIN', () => ({ origin: 'https://evil.example' })],
    ['a cut token', 401, 'ERR_TOKEN_MALFORMED', () => ({ token: 'abc' })],
    [
      "a viewer's token",
      403,
      'ERR_TOKEN_USE',
      async () => ({ token: await relay.keys.sign(inviteClaims('a', 'player')) }),
    ],
    ["another room's token", 403, 'ERR_TOKEN_ROOM', async () => ({ token: await relay.keys.sign(runnerClaims('b')) })],
  ]
  for (const [name, status, code, asked] of refusals) {
    test(`refuses ${name} with ${code}`, async () => {
      const answer = await post('a', await asked())
      assert.deepEqual([answer.status, answer.code], [status, code])
    })
  }

  test('answers fragments by their tag, and the session ends once', async () => {
    const made = await post('tags')
    assert.equal(made.status, 201)
    const token = await relay.keys.sign(runnerClaims('tags'))
    const session = sessionOf(made)
    const etag = made.headers.get('etag') ?? ''
    const patch = async (ifMatch?: string): Promise<Answered> => {
      const asked = { method: 'PATCH', token, type: FRAGMENT, body: 'a=end-of-candidates\r\n' }
      return await ask(session, ifMatch === undefined ? asked : { ...asked, ifMatch })
    }
    assert.equal((await patch(etag)).status, 204)
    assert.equal((await patch()).code, 'ERR_IF_MATCH_MISSING')
    const restarted = await patch('*')
    assert.equal(restarted.status, 200)
    assert.match(restarted.text, /^a=ice-lite\r\na=group:BUNDLE 0 1\r\nm=video .*\r\na=mid:0\r\na=ice-ufrag:/)
    assert.notEqual(restarted.headers.get('etag'), etag)
    assert.equal((await patch(etag)).code, 'ERR_IF_MATCH')
    const foreign = await ask(session, { method: 'DELETE', token: await relay.keys.sign(runnerClaims('other')) })
    assert.equal(foreign.status, 404)
    assert.equal((await ask(session, { method: 'DELETE', token })).status, 200)
    assert.equal((await ask(session, { method: 'DELETE', token })).status, 404)
  })

  test('a publisher takes the room over from a runner of its epoch, never from a later one', async () => {
    const { url, keys } = relay
    using runner = startPublisher({ url, room: 'epochs', token: await keys.sign(runnerClaims('epochs')) })
    await runner.flowing()
    assert.equal((await post('epochs', { body: 'v=0' })).code, 'ERR_SDP')
    assert.equal((await relay.room('epochs'))?.state, 'live', 'an offer that is none ends nobody')
    assert.equal((await post('epochs')).status, 201)
    assert.equal((await runner.message('error')).code, 'ERR_SUPERSEDED')
    const later = await post('epochs', { token: await keys.sign(runnerClaims('epochs', { epoch: 2 })) })
    assert.equal(later.status, 201)
    assert.deepEqual([(await post('epochs')).status, (await post('epochs')).code], [409, 'ERR_ROOM_TAKEN'])
  })

  test('preflights are answered for the pages of the relay', async () => {
    const answer = await ask(`${relay.url}/whip/demo`, { method: 'OPTIONS', origin: relay.url })
    assert.equal(answer.status, 204)
    assert.equal(answer.headers.get('access-control-allow-origin'), relay.url)
    assert.equal(answer.headers.get('accept-post'), SDP)
  })

  test('nobody new is taken in while it drains', async () => {
    const authorization = `Bearer ${await relay.keys.sign(operatorClaims())}`
    const drain = async (method: string): Promise<Response> =>
      await fetch(`${relay.url}/api/drain`, { method, headers: { authorization } })
    await drain('POST')
    const refused = await post('late')
    await drain('DELETE')
    assert.deepEqual([refused.status, refused.code, refused.headers.get('retry-after')], [503, 'ERR_DRAINING', '5'])
  })

  test('publishers that never connect, or connect and send nothing, lose their rooms', async () => {
    for (const [room, why] of [
      ['silent', /stopped sending media/],
      ['absent', /no media connection was established/],
    ] as const) {
      const isLost = async (): Promise<boolean> => (await relay.room(room))?.code === 'runner-lost'
      await waitFor(isLost, { what: `the end of ${room}`, deadlineMs: 20_000, everyMs: 100 })
      assert.match((await relay.room(room))?.reason ?? '', why)
    }
  })

  test('a runner that offers again before it has connected is not missed on its first connection', async () => {
    assert.equal(twice.socket.readyState, twice.socket.OPEN, JSON.stringify(twice.messages.at(-1)))
    assert.equal((await relay.room('twice'))?.state, 'live')
  })
})
