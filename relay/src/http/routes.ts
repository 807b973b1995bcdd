// SPDX-License-Identifier: Apache-2.0
// The relay's HTTP routes. Unknown paths and methods are refused with an error code.

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { BlockList } from 'node:net'
import { NestriError, readWaitStatus } from '@nestri/protocol'
import { PORTAL_PATH } from '@nestri/protocol/library'
import type { Logger } from '@nestri/runtime'
import type { Admission } from '../auth/admission.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import { listViewers } from '../rooms/removal.ts'
import { ACCESS_PATH, LINKS_PATH, MAX_ACCESS_BYTES, removeById, updateAccess, updateLinks } from './access-routes.ts'
import { LostSockets } from './lost-sockets.ts'
import type { MediaEndpoint } from './media-endpoint.ts'
import { isAllowedOrigin } from './origin.ts'
import { isProgramPath, mayBePlain, refusePlain } from './plain.ts'
import type { PlainMode } from './plain.ts'
import { isMediaPath } from './media-path.ts'
import type { PortalTunnel } from './portal-tunnel.ts'
import { bearerToken, sendError, sendJson, sendText } from './replies.ts'
import { streamRooms } from './room-events.ts'
import { roomNameOf } from './room-name.ts'
import type { StaticFiles } from './static-files.ts'
import type { Upgrades } from './upgrades.ts'

export interface RouteDeps {
  admission: Admission
  registry: RoomRegistry
  /** Resolves when the changes of the access list are on disk. */
  flushAccess: () => Promise<void>
  /** WHIP and WHEP. */
  media: MediaEndpoint
  files: StaticFiles
  portal: PortalTunnel
  allowedOrigins: () => readonly string[]
  /** What keeps the relay from serving rooms right now, or undefined. */
  unready: () => NestriError | undefined
  /** What HTTP without TLS may do where there is a certificate; undefined = there is none, everything. */
  plain: PlainMode
  /** Origin of the page as it is known outside; empty = not known. */
  publicUrl: () => string
  /** Reverse proxies whose X-Forwarded-For is believed. */
  trustedProxies: BlockList
  /** Whether it is shutting down: nobody new is taken in. */
  isClosing: () => boolean
  log: Logger
  onRefused: (code: string) => void
}

const READ = ['GET', 'HEAD']
/** Nobody has a body to send us, except to WHIP, WHEP, the portal and the access routes. */
const MAX_BODY_BYTES = 1024

/** Handles one request; never throws and never rejects. */
export function createRequestHandler(
  deps: RouteDeps,
  upgrades: Upgrades,
): (request: IncomingMessage, response: ServerResponse) => void {
  const sockets = new LostSockets(upgrades, deps.log)
  return (request, response) => {
    handle(request, response, { ...deps, sockets }).catch((error: unknown) => {
      if (!(error instanceof NestriError)) deps.log.error({ err: error, path: request.url }, 'request failed')
      const refusal = error instanceof NestriError ? error : new NestriError('ERR_INTERNAL')
      deps.onRefused(refusal.code)
      sendError(response, refusal)
    })
  }
}

async function handle(
  request: IncomingMessage,
  response: ServerResponse,
  { sockets, ...deps }: RouteDeps & { sockets: LostSockets },
): Promise<void> {
  const { path } = locationOf(request)
  if (isMediaPath(path)) {
    if (!mayBePlain(request, deps.plain, isProgramPath(path))) throw new NestriError('ERR_PLAIN', { path })
    return await deps.media.handle(request, response, path)
  }
  limitBody(request, path)
  if (!mayBePlain(request, deps.plain, isProgramPath(path))) return refusePlain(request, response, deps.publicUrl())
  if (path.startsWith(PORTAL_PATH)) return deps.portal.forward(request, response)
  const lost = sockets.why(request, path)
  if (lost !== undefined) throw lost
  if (path === '/health') {
    allow(request, path, READ)
    return sendText(response, 200, 'ok')
  }
  if (path === '/readyz') {
    allow(request, path, READ)
    assertReady(deps)
    return sendText(response, 200, 'ok')
  }
  if (path.startsWith('/api/') && (await handleApi(request, response, deps))) return
  if (READ.includes(request.method ?? '') && (await deps.files.serve(request, response, path))) return
  if (path === '/') {
    allow(request, path, READ)
    return sendText(response, 503, 'The viewer is not built: run npm run setup.\n')
  }
  throw new NestriError('ERR_NOT_FOUND', { path: path.slice(0, 100) })
}

/** Refuses a body that is too large, and discards one that no route reads. */
function limitBody(request: IncomingMessage, path: string): void {
  const isRead = path === ACCESS_PATH || LINKS_PATH.test(path) || path.startsWith(PORTAL_PATH)
  const limit = isRead ? MAX_ACCESS_BYTES : MAX_BODY_BYTES
  const size = request.headers['content-length'] ?? '0'
  if (Number(size) > limit) throw new NestriError('ERR_MESSAGE_SIZE', { size, limit })
  if (!isRead) request.resume()
}

/** Answers what is under /api/. False = there is no such thing and nothing was sent. */
async function handleApi(request: IncomingMessage, response: ServerResponse, deps: RouteDeps): Promise<boolean> {
  const { path, query } = locationOf(request)
  if (path === '/api/rooms') {
    allow(request, path, READ)
    const caller = await deps.admission.caller(bearerToken(request))
    if (query.get('watch') === '1') streamRooms(response, deps.registry, caller)
    else sendJson(response, 200, deps.registry.list(caller))
    return true
  }
  if (path === '/api/drain') {
    await drain(request, response, deps)
    return true
  }
  if (path === ACCESS_PATH) {
    allow(request, path, ['POST'])
    await updateAccess(request, deps.registry.access, await assertOperator(request, deps))
    sendJson(response, 200, {})
    return true
  }
  for (const route of [handleViewers, handleLinks, handlePasses]) if (await route(request, response, deps)) return true
  const [, name = '', what] = /^\/api\/rooms\/([^/]+)\/(close|outlook)$/.exec(path) ?? []
  if (what === undefined) return false
  allow(request, `/api/rooms/<room>/${what}`, ['POST'])
  await assertOperator(request, deps)
  if (what === 'close') deps.registry.close(roomNameOf(name), 'the room was closed by its operator')
  else deps.registry.setWaitStatus(roomNameOf(name), readWaitStatus(query))
  sendJson(response, 200, {})
  return true
}

/** Lists the viewers of a room, or removes one. False = the path is another one. */
async function handleViewers(request: IncomingMessage, response: ServerResponse, deps: RouteDeps): Promise<boolean> {
  const [, name, viewer] = /^\/api\/rooms\/([^/]+)\/viewers(?:\/([^/]+))?$/.exec(locationOf(request).path) ?? []
  if (name === undefined) return false
  if (viewer === undefined) allow(request, '/api/rooms/<room>/viewers', READ)
  else allow(request, '/api/rooms/<room>/viewers/<viewer>', ['DELETE'])
  await assertOperator(request, deps)
  const room = deps.registry.here(roomNameOf(name))
  if (viewer !== undefined) removeById(room, viewer)
  await deps.flushAccess()
  sendJson(response, 200, { viewers: listViewers(room) })
  return true
}

/** False = the path is another one. */
async function handleLinks(request: IncomingMessage, response: ServerResponse, deps: RouteDeps): Promise<boolean> {
  const [, name] = LINKS_PATH.exec(locationOf(request).path) ?? []
  if (name === undefined) return false
  allow(request, '/api/rooms/<room>/links', ['PUT'])
  const room = roomNameOf(name)
  const issuedAt = await assertOperator(request, deps, room)
  const answer = await updateLinks(request, deps.registry.access, { room, issuedAt })
  await deps.flushAccess()
  sendJson(response, 200, answer)
  return true
}

/** False = the path is another one. */
async function handlePasses(request: IncomingMessage, response: ServerResponse, deps: RouteDeps): Promise<boolean> {
  const [, name, id = ''] = /^\/api\/rooms\/([^/]+)\/passes\/([\w-]{11})$/.exec(locationOf(request).path) ?? []
  if (name === undefined) return false
  allow(request, '/api/rooms/<room>/passes/<id>', ['DELETE'])
  const room = roomNameOf(name)
  await assertOperator(request, deps, room)
  deps.registry.removePass(room, id)
  await deps.flushAccess()
  sendJson(response, 200, {})
  return true
}

function assertReady({ isClosing, registry, unready }: RouteDeps): void {
  if (isClosing() || registry.draining) throw new NestriError('ERR_DRAINING')
  const problem = unready()
  if (problem !== undefined) throw problem
}

/** POST takes in nobody new from now on, DELETE takes that back. Both may be repeated. */
async function drain(request: IncomingMessage, response: ServerResponse, deps: RouteDeps): Promise<void> {
  allow(request, '/api/drain', ['POST', 'DELETE'])
  await assertOperator(request, deps)
  deps.registry.draining = request.method === 'POST'
  sendJson(response, 200, { draining: deps.registry.draining, ...deps.registry.counts() })
}

/** Returns when the operator's token was issued, in Unix seconds. The home or portal that owns `room` passes too. */
async function assertOperator(
  request: IncomingMessage,
  { admission, allowedOrigins }: RouteDeps,
  room?: string,
): Promise<number> {
  const { origin, host } = request.headers
  if (!isAllowedOrigin(origin, host, allowedOrigins())) {
    throw new NestriError('ERR_ORIGIN', { origin: String(origin).slice(0, 100) })
  }
  return await admission.operator(bearerToken(request), room)
}

function allow(request: IncomingMessage, path: string, methods: readonly string[]): void {
  const method = request.method ?? ''
  if (!methods.includes(method)) throw new NestriError('ERR_METHOD', { method, path, allow: methods.join(', ') })
}

function locationOf({ url = '/' }: IncomingMessage): { path: string; query: URLSearchParams } {
  const [path = '/', query = ''] = url.split('?', 2)
  return { path, query: new URLSearchParams(query) }
}
