// SPDX-License-Identifier: Apache-2.0
// WHIP (RFC 9725) and WHEP (draft-ietf-wish-whep). POST creates a session, PATCH on its URL sends ICE fragments and
// answers, and DELETE ends it. Each request on a session needs the token that created it.

import { createHash, randomUUID, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { BlockList } from 'node:net'
import { MAX_SDP_CHARS, NestriError } from '@nestri/protocol'
import type { ErrorCode } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { Admission } from '../auth/admission.ts'
import { readBody } from './body.ts'
import { clientAddress } from './client-address.ts'
import { parseMediaPath } from './media-path.ts'
import type { MediaPath } from './media-path.ts'
import { isAllowedOrigin } from './origin.ts'
import { bearerToken, COMMON_HEADERS } from './replies.ts'
import { roomNameOf } from './room-name.ts'
import type { IceServers } from '../exposure/ice-servers.ts'
import { iceServerLinks } from '../exposure/ice-servers.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import { FRAGMENT_TYPE, iceTag, writeFragment } from '../sdp/fragment.ts'
import { Player } from '../sessions/whep-player.ts'
import { Publisher } from '../sessions/whip-publisher.ts'
import type { HttpSession } from '../sessions/http-session.ts'

export interface MediaEndpointDeps {
  admission: Admission
  registry: RoomRegistry
  ice: IceServers
  allowedOrigins: () => readonly string[]
  /** What keeps the relay from serving rooms right now, or undefined. */
  unready: () => NestriError | undefined
  isClosing: () => boolean
  /** Other relays that take a player or a publisher in, best first. */
  viewerRelays: () => string[]
  runnerRelays: () => string[]
  /** Reverse proxies whose X-Forwarded-For is believed. */
  trustedProxies: BlockList
  log: Logger
  /** Time from a player's request to its connected media, in ms, and the IP addresses that both come from. */
  onJoined: (ms: number, address: string, mediaAddress: string) => void
}

interface Entry {
  kind: MediaPath['kind']
  room: string
  tokenHash: Buffer
  session: HttpSession
}

const SDP_TYPE = 'application/sdp'
const MAX_SESSIONS = 8_192
const READ: readonly string[] = ['GET', 'HEAD']

/** Seconds after which it is worth to ask again. */
const RETRY_SECONDS: Partial<Record<ErrorCode, number>> = {
  ERR_ROOM_WAITING: 2,
  ERR_ROOM_FULL: 10,
  ERR_RELAY_FULL: 10,
  ERR_DRAINING: 5,
  ERR_EXPOSURE: 5,
  ERR_WORKERS: 2,
}

interface Exchange {
  request: IncomingMessage
  response: ServerResponse
  path: MediaPath
  room: string
}

export class MediaEndpoint implements Disposable {
  readonly #deps: MediaEndpointDeps
  readonly #sessions = new Map<string, Entry>()
  /** Sessions that are being made. */
  #opening = 0

  constructor(deps: MediaEndpointDeps) {
    this.#deps = deps
  }

  /**
   * Answers a request to one of the route table's WHIP and WHEP rows.
   * @throws {NestriError} what the caller has to answer
   */
  async handle(request: IncomingMessage, response: ServerResponse, text: string): Promise<void> {
    const path = parseMediaPath(text)
    if (path === undefined) throw new NestriError('ERR_NOT_FOUND', { path: text.slice(0, 100) })
    try {
      const exchange = { request, response, path, room: roomNameOf(path.room) }
      await (path.session === undefined ? this.#atEndpoint(exchange) : this.#atSession(exchange, path.session))
    } catch (error) {
      if (!(error instanceof NestriError)) throw error
      if (error.code === 'ERR_DRAINING' && path.session === undefined && this.#sendOn(request, response, path)) return
      const seconds = RETRY_SECONDS[error.code]
      if (seconds !== undefined) response.setHeader('retry-after', seconds)
      throw error
    } finally {
      request.resume()
    }
  }

  [Symbol.dispose](): void {
    for (const { session } of this.#sessions.values()) session.close('the relay is shutting down')
  }

  /** Lets pages of allowed origins read the answer (CORS). */
  share({ headers }: IncomingMessage, response: ServerResponse): void {
    const { origin, host } = headers
    if (origin === undefined) return
    if (!isAllowedOrigin(origin, host, this.#deps.allowedOrigins())) {
      throw new NestriError('ERR_ORIGIN', { origin: origin.slice(0, 100) })
    }
    response.setHeader('access-control-allow-origin', origin)
    response.setHeader('access-control-expose-headers', 'ETag, Link, Location, Retry-After')
    response.setHeader('vary', 'Origin')
  }

  async #atEndpoint(exchange: Exchange): Promise<void> {
    const { request, response, path } = exchange
    const { method = '' } = request
    if (method === 'OPTIONS') return await this.#options(exchange)
    if (READ.includes(method)) return acknowledge(response)
    const body = await readBody(request, MAX_SDP_CHARS)
    // A player that sends nothing wants an offer.
    if (body !== '' || path.kind === 'whip') expectType(request, [SDP_TYPE])
    this.#assertOpen()
    // Rooms of this relay may still come back to it, but better go where they can stay.
    if (this.#deps.registry.draining && this.#sendOn(request, response, path)) return
    this.#opening++
    try {
      await this.#create(exchange, body)
    } finally {
      this.#opening--
    }
    if (response.destroyed) this.#deps.log.debug({ kind: path.kind }, 'the client disconnected before the answer')
  }

  async #options({ request, response, path, room }: Exchange): Promise<void> {
    response.setHeader('access-control-allow-methods', 'POST, PATCH, DELETE, OPTIONS')
    response.setHeader('access-control-allow-headers', 'Authorization, Content-Type, If-Match')
    response.setHeader('access-control-max-age', 600)
    response.setHeader('accept-post', SDP_TYPE)
    // A preflight has no token; a client that shows one may have its ICE servers before it offers (RFC 9725 §4.6).
    const token = bearerToken(request)
    if (token !== undefined && path.session === undefined) {
      await this.#deps.admission.caller(token)
      response.setHeader('link', iceServerLinks(await this.#deps.ice.for(room)))
    }
    response.writeHead(204, COMMON_HEADERS).end()
  }

  #assertOpen(): void {
    const { isClosing, unready } = this.#deps
    if (isClosing()) throw new NestriError('ERR_DRAINING')
    const problem = unready()
    if (problem !== undefined) throw problem
    if (this.#sessions.size + this.#opening >= MAX_SESSIONS) throw new NestriError('ERR_RELAY_FULL')
  }

  async #create({ request, response, path: { kind, toSessions }, room }: Exchange, body: string): Promise<void> {
    const token = bearerToken(request)
    const id = randomUUID()
    let isOver = false
    const onClosed = (): void => {
      isOver = true
      this.#sessions.delete(id)
      this.#deps.log.info({ room, kind, session: id }, 'session ended')
    }
    const session = await (kind === 'whip'
      ? this.#publish({ room, token, offer: body, onClosed })
      : this.#play(request, { room, token, offer: body, onClosed }))
    if (!isOver) this.#sessions.set(id, { kind, room, tokenHash: hashOf(token), session })
    const links = iceServerLinks(await this.#deps.ice.for(id))
    if (links.length > 0) response.setHeader('link', links)
    // An offer that nobody asked for is how a player's own is refused.
    const status = session.type === 'offer' && body !== '' ? 406 : 201
    reply(response, status, {
      type: SDP_TYPE,
      body: session.sdp,
      headers: {
        // Relative to what was asked for: a proxy may have put a path before ours.
        location: `${toSessions}${encodeURIComponent(room)}/${id}`,
        etag: iceTag(session.transport),
        'accept-patch': [FRAGMENT_TYPE, ...(session.type === 'offer' ? [SDP_TYPE] : [])].join(', '),
      },
    })
  }

  async #publish({ room, token, offer, onClosed }: NewSession): Promise<HttpSession> {
    const { admission, registry } = this.#deps
    let epoch = 0
    try {
      const claims = await admission.publisher(room, token)
      epoch = claims.epoch
      return await Publisher.open(offer, { claims, registry, onClosed })
    } catch (error) {
      if (error instanceof NestriError) registry.refuse(room, epoch, error)
      throw error
    }
  }

  async #play(request: IncomingMessage, { room, token, offer, onClosed }: NewSession): Promise<HttpSession> {
    const { admission, registry, trustedProxies } = this.#deps
    const address = clientAddress(request, trustedProxies)
    const asked = token === undefined ? { room } : { room, token }
    const grant = await admission.viewer({ ...asked, role: 'spectator' })
    return await Player.open(offer, {
      grant: { ...grant, role: 'spectator' },
      registry,
      isPage: isPage(request),
      onClosed,
      onJoined: (ms, mediaAddress) => this.#deps.onJoined(ms, address, mediaAddress),
    })
  }

  async #atSession(exchange: Exchange, id: string): Promise<void> {
    const { request, response, path, room } = exchange
    const { method = '' } = request
    if (method === 'OPTIONS') return await this.#options(exchange)
    const token = bearerToken(request)
    const entry = this.#sessions.get(id)
    const isTheirs = entry !== undefined && timingSafeEqual(hashOf(token), entry.tokenHash)
    if (entry === undefined || !isTheirs || entry.kind !== path.kind || entry.room !== room) {
      throw new NestriError('ERR_NOT_FOUND', { path: `session ${id.slice(0, 40)}` })
    }
    if (method === 'DELETE') {
      entry.session.close('it said goodbye')
      response.writeHead(200, { ...COMMON_HEADERS, 'content-length': 0 }).end()
      return
    }
    if (READ.includes(method)) return acknowledge(response)
    await this.#patch(exchange, entry)
  }

  async #patch({ request, response }: Exchange, { kind, session }: Entry): Promise<void> {
    const body = await readBody(request, MAX_SDP_CHARS)
    const type = expectType(request, kind === 'whep' ? [FRAGMENT_TYPE, SDP_TYPE] : [FRAGMENT_TYPE])
    if (type === SDP_TYPE) {
      await session.answer(body)
      response.writeHead(204, COMMON_HEADERS).end()
      return
    }
    const match = request.headers['if-match']
    if (match?.trim() === '*') {
      await session.restartIce()
      const { transport, sdp } = session
      const headers = { etag: iceTag(transport) }
      reply(response, 200, { type: FRAGMENT_TYPE, body: writeFragment(transport, sdp), headers })
      return
    }
    // Players of the draft send fragments without it, and we have no use for their candidates.
    if (match === undefined && kind === 'whip') throw new NestriError('ERR_IF_MATCH_MISSING')
    const tags = (match ?? iceTag(session.transport)).split(',').map((tag) => tag.trim())
    if (!tags.includes(iceTag(session.transport))) throw new NestriError('ERR_IF_MATCH')
    response.writeHead(204, COMMON_HEADERS).end()
  }

  /**
   * Sends a client to another relay while this one drains; false = there is none, or it is a page: on the way to another
   * origin browsers take its token away, and its origin too.
   */
  #sendOn(request: IncomingMessage, response: ServerResponse, { kind, room }: MediaPath): boolean {
    if (isPage(request)) return false
    const { viewerRelays, runnerRelays } = this.#deps
    const [other] = kind === 'whip' ? runnerRelays() : viewerRelays()
    if (other === undefined) return false
    const location = `${other.replace(/^ws/, 'http')}/${kind}/${room}`
    response.writeHead(307, { ...COMMON_HEADERS, location, 'content-length': 0 }).end()
    return true
  }
}

interface NewSession {
  room: string
  token: string | undefined
  offer: string
  onClosed: () => void
}

/** Whether a page of a browser asks: programs name no origin. */
function isPage({ headers }: IncomingMessage): boolean {
  return headers.origin !== undefined
}

/** Both specifications want reading to succeed, and to give nothing. */
function acknowledge(response: ServerResponse): void {
  response.writeHead(200, { ...COMMON_HEADERS, 'content-type': SDP_TYPE, 'content-length': 0 }).end()
}

function reply(
  response: ServerResponse,
  status: number,
  { type, body, headers }: { type: string; body: string; headers: Record<string, string> },
): void {
  const length = Buffer.byteLength(body)
  const all = { ...COMMON_HEADERS, ...headers, 'content-type': type, 'content-length': length }
  response.writeHead(status, { ...all, 'cache-control': 'no-store' }).end(body)
}

/** @throws {NestriError} ERR_MEDIA_TYPE */
function expectType({ headers }: IncomingMessage, expected: readonly string[]): string {
  const [type = ''] = (headers['content-type'] ?? '').split(';', 1)
  const found = expected.find((one) => one === type.trim().toLowerCase())
  if (found !== undefined) return found
  const shown = type === '' ? 'of no type' : type.slice(0, 60)
  throw new NestriError('ERR_MEDIA_TYPE', { type: shown, expected: expected.join(' or ') })
}

function hashOf(token: string | undefined): Buffer {
  return createHash('sha256')
    .update(token ?? '')
    .digest()
}
