// SPDX-License-Identifier: Apache-2.0
// Requests that are nearly right, byte by byte on connections of their own: the API and its neighbours, WHIP and WHEP.

import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { INVITE_KID, inviteClaims, operatorClaims, runnerClaims } from '@nestri/testing'
import { helloText } from '../ask.ts'
import { makeOffer, newPeer } from '../http-sessions.ts'
import { mutate } from './mutate.ts'
import { ROOM } from './scene.ts'
import type { Scene } from './scene.ts'
import { answerTo } from './sockets.ts'
import { addressOf, shareOut } from './tally.ts'
import type { Share, Work } from './tally.ts'

const CLIENTS = 12
/** A request whose end does not come has no answer: nobody waits for it longer, in ms. Media takes its time to be made. */
const TIMEOUT_MS = 120
const MEDIA_TIMEOUT_MS = 500
const SDP = 'application/sdp'
const FRAGMENT = 'application/trickle-ice-sdpfrag'

export interface Reply {
  status: number
  headers: ReadonlyMap<string, string>
  body: string
}

interface Asked {
  token?: string
  headers?: Readonly<Record<string, string>>
  body?: Buffer
}

/** A request as it is on the wire. The connection ends with it. */
export function requestOf(line: string, { token, headers = {}, body }: Asked = {}): Buffer {
  const all = {
    host: 'relay',
    connection: 'close',
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    ...(body === undefined ? {} : { 'content-length': String(body.length) }),
    ...headers,
  }
  const head = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`)
  return Buffer.concat([Buffer.from(`${line} HTTP/1.1\r\n${head.join('')}\r\n`), body ?? Buffer.alloc(0)])
}

/** Everything that is answered outside of WHIP and WHEP, and WebSockets byte by byte. */
export async function fuzzRequests({ relay, plainUrl }: Scene, work: Work): Promise<void> {
  const { keys, port } = relay
  const operator = { token: await keys.sign(operatorClaims()) }
  const token = await keys.sign(inviteClaims('nobody', 'player'))
  const socket = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.from(INVITE_KID.slice(0, 16)).toString('base64'),
  }
  const hello = maskedFrame(Buffer.from(helloText('nobody', { token })))
  const seeds = [
    ...['/', '/health', '/readyz', '/api/rooms', '/assets/x.js', '/index.html'].map((path) => requestOf(`GET ${path}`)),
    requestOf('HEAD /health'),
    requestOf('GET /api/rooms', operator),
    requestOf('GET /api/rooms', { token, headers: { origin: plainUrl } }),
    requestOf('GET /api/rooms?watch=1', operator),
    requestOf('POST /api/rooms/ended/close', operator),
    requestOf('POST /api/rooms/nobody/outlook?state=asleep&generation=1', operator),
    requestOf('POST /api/drain', { token }),
    requestOf('DELETE /api/drain', operator),
    requestOf('OPTIONS /whip/nobody', { headers: { origin: plainUrl } }),
    ...['/signal', '/runner', '/ws', '/'].map((path) =>
      Buffer.concat([requestOf(`GET ${path}`, { headers: socket }), hello]),
    ),
  ]
  await shareOut(work, CLIENTS, async (share) => {
    const { random, tally, client } = share
    const isSecure = random.chance(0.3)
    const reply = await exchange({ port, isSecure, client }, mutate(random, random.pick(seeds), seeds))
    tally.heard(String(reply?.status ?? 'nothing'))
    share.count(isGood(reply))
  })
  // Two halves of good requests may have been one that makes the relay drain.
  await exchange({ port, isSecure: false, client: 0 }, requestOf('DELETE /api/drain', operator))
}

/** Publishers of rooms that nobody watches. */
export async function fuzzWhip({ relay }: Scene, work: Work): Promise<void> {
  const peer = newPeer()
  const offer = Buffer.from((await makeOffer(peer, 'SendOnly')).sdp)
  peer.close()
  const at = { port: relay.port, isSecure: false }
  await shareOut(work, CLIENTS, async (share) => {
    const room = `whip-${share.client}`
    const token = await relay.keys.sign(runnerClaims(room))
    await useSession(share, { at, path: `/whip/${room}`, token, offer, answer: async () => undefined })
  })
}

/** Players of the room that is played. */
export async function fuzzWhep({ relay }: Scene, work: Work): Promise<void> {
  const peer = newPeer()
  const offer = Buffer.from((await makeOffer(peer, 'RecvOnly')).sdp)
  peer.close()
  const token = await relay.keys.sign(inviteClaims(ROOM, 'spectator'))
  const at = { port: relay.port, isSecure: true }
  let known: Promise<string> | undefined
  const answer = async (sdp: string): Promise<Buffer> => Buffer.from(await (known ??= answerTo(sdp)))
  await shareOut(work, CLIENTS, async (share) => {
    const offered = share.random.chance(0.3) ? undefined : offer
    await useSession(share, { at, path: `/whep/${ROOM}`, token, offer: offered, answer })
  })
}

interface Session {
  at: { port: number; isSecure: boolean }
  path: string
  token: string
  offer: Buffer | undefined
  /** What is answered to an offer of the relay. */
  answer: (sdp: string) => Promise<Buffer | undefined>
}

/** Makes a session, changes it some times where it came about, and ends it. */
async function useSession(share: Share, { at, path, token, offer, answer }: Session): Promise<void> {
  const { random, tally, client } = share
  const fragment = Buffer.from('a=ice-ufrag:abcd\r\na=ice-pwd:0123456789abcdefghijkl\r\na=end-of-candidates\r\n')
  const bodies = [fragment, ...(offer === undefined ? [] : [offer])]
  const endpoint = { ...at, client, timeoutMs: MEDIA_TIMEOUT_MS }
  const ask = async (line: string, type: string, body?: Buffer, ifMatch?: string): Promise<Reply | undefined> => {
    const headers = { 'content-type': type, ...(ifMatch === undefined ? {} : { 'if-match': ifMatch }) }
    // Lengths are right mostly, or nobody would read the body.
    const changed = body === undefined ? undefined : mutate(random, body, bodies)
    const request = requestOf(line, { token, headers, ...(changed === undefined ? {} : { body: changed }) })
    const reply = await exchange(endpoint, mutate(random, request, [request, ...bodies], 0.75))
    tally.heard(`${line.slice(0, line.indexOf(' '))} ${reply?.status ?? 'nothing'}`)
    share.count(isGood(reply))
    return reply
  }
  const made = await ask(`POST ${path}`, SDP, offer)
  const location = made?.headers.get('location')
  if (made === undefined || location === undefined || !URL.canParse(location, `http://relay${path}`)) return
  const session = new URL(location, `http://relay${path}`).pathname
  const answered = made.body.includes('a=setup:actpass') ? await answer(made.body) : undefined
  for (let left = random.pick([0, 1, 2, 4]); left > 0 && share.more(); left--) {
    if (answered !== undefined && random.chance(0.5)) await ask(`PATCH ${session}`, SDP, answered)
    else await ask(`PATCH ${session}`, FRAGMENT, fragment, random.pick(['*', made.headers.get('etag') ?? '"x"']))
  }
  await exchange(endpoint, requestOf(`DELETE ${session}`, { token }))
}

function isGood(reply: Reply | undefined): boolean {
  return reply !== undefined && reply.status < 400
}

interface Endpoint {
  port: number
  isSecure: boolean
  client: number
  timeoutMs?: number
}

/** Sends bytes on a new connection; the first answer, or undefined where there is none. */
async function exchange(endpoint: Endpoint, bytes: Buffer): Promise<Reply | undefined> {
  const socket = open(endpoint)
  let said = ''
  const answered = Promise.withResolvers<Reply | undefined>()
  socket.setEncoding('latin1').on('data', (chunk: string) => {
    said += chunk
    const reply = readReply(said, false)
    if (reply !== undefined) answered.resolve(reply)
  })
  socket.on('close', () => answered.resolve(readReply(said, true)))
  socket.write(bytes)
  const timer = setTimeout(() => answered.resolve(undefined), endpoint.timeoutMs ?? TIMEOUT_MS)
  try {
    return await answered.promise
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}

/** A connection from the address of a client. */
export function open({ port, isSecure, client }: Endpoint): Socket {
  const endpoint = { port, host: '127.0.0.1', localAddress: addressOf(client) }
  const socket = isSecure ? connectTls({ ...endpoint, rejectUnauthorized: false }) : connect(endpoint)
  return socket.on('error', () => undefined)
}

/** @param isWhole whether nothing more comes */
function readReply(text: string, isWhole: boolean): Reply | undefined {
  const head = /^HTTP\/1\.1 (\d{3})[^]*?\r\n\r\n/.exec(text)
  if (head === null) return undefined
  const headers = new Map(
    [...head[0].matchAll(/^([\w-]+): (.*)\r$/gm)].map(([, name = '', value = '']) => [name, value]),
  )
  const body = text.slice(head[0].length)
  if (!isWhole && body.length < Number(headers.get('content-length') ?? 0)) return undefined
  return { status: Number(head[1]), headers, body }
}

/** A text message of a client (RFC 6455 §5.2) of 126 to 65535 bytes, masked with zeros. */
function maskedFrame(message: Buffer): Buffer {
  return Buffer.concat([Buffer.from([0x81, 0xfe, message.length >> 8, message.length & 0xff, 0, 0, 0, 0]), message])
}
