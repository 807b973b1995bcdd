// SPDX-License-Identifier: Apache-2.0
// The server on the relay's single TCP port: HTTP, HTTPS if there is a certificate, WebSockets on /signal and /runner,
// and mesh connections. Applies timeouts and connection limits to all clients.

import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { IncomingMessage, RequestListener, Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { ServerOptions } from 'node:https'
import { isIPv4 } from 'node:net'
import type { AddressInfo, Server as NetServer, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { NestriError } from '@nestri/protocol'
import { plainAddress } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { WebSocketServer } from 'ws'
import type { WebSocket } from 'ws'
import { byteStreamOf } from './byte-stream.ts'
import { forwardIceTcp } from './ice-tcp.ts'
import type { FindWorker } from './ice-tcp.ts'
import { PublicTls } from './public-tls.ts'
import { refuseUpgrade } from './replies.ts'
import { ROUTES } from './route-table.ts'
import type { SocketName } from './route-table.ts'
import { createRequestHandler } from './routes.ts'
import type { RouteDeps } from './routes.ts'
import { createSharedPort } from './shared-port.ts'
import { readTls, reloadTls } from './tls-files.ts'
import type { TlsFiles } from './tls-files.ts'
import { Upgrades } from './upgrades.ts'

export interface HttpServerOptions {
  /** The TCP port. 0 picks a free one. */
  port: number
  /** The address to listen on. Empty means all addresses. */
  address: string
  tls: TlsFiles | undefined
  /** A second certificate, for clients that come from the Internet. */
  publicTls?: TlsFiles | undefined
  /** A file with the certificate and key for connections to a loopback address (NESTRI_LOOPBACK_TLS_CERT). */
  loopbackCert?: string | undefined
  /** Finds the media worker for an ICE-TCP connection. Set only if media over TCP shares this port. */
  findWorker?: FindWorker | undefined
  routes: RouteDeps
  log: Logger
  /**
   * Takes over a viewer's WebSocket. `address` is the viewer's IP address, or that of an untrusted proxy in between.
   */
  onViewer: (socket: WebSocket, address: string) => void
  onRunner: (socket: WebSocket) => void
  /** Takes over a connection from another relay. Undefined if the mesh is off. */
  onMesh?: ((stream: Duplex, from: MeshOrigin) => void) | undefined
}

/** Where a connection of another relay comes from, and whether its bytes travel in a WebSocket. */
export interface MeshOrigin {
  address: string
  port: number
  webSocket: boolean
}

export interface HttpServer extends AsyncDisposable {
  port: number
}

/** The limit on open TCP connections, for all clients together. */
const MAX_CONNECTIONS = 16_384
/** A connection is closed after this long without traffic during a request, as when a client does not read. */
const STALL_MS = 15_000
/**
 * How long an idle connection stays open. It is longer than the idle timeout of proxies, which could otherwise send a
 * request just as the relay closes the connection.
 */
const KEEP_ALIVE_MS = 75_000
const TLS_HANDSHAKE_MS = 10_000
/** Limits how much of a client's path an error quotes. */
const MAX_QUOTED_CHARS = 100
const HTTP_LIMITS = {
  headersTimeout: 10_000,
  requestTimeout: 15_000,
  keepAliveTimeout: KEEP_ALIVE_MS,
  maxHeaderSize: 16 * 1024,
}

/**
 * Listens on the relay's TCP port. Disposing of the result closes the port and its HTTP connections.
 * @throws {NestriError} ERR_PORT_IN_USE
 */
export async function openHttpServer(options: HttpServerOptions): Promise<HttpServer> {
  const { port, address, onMesh, findWorker } = options
  const upgrades = new Upgrades(options.routes)
  const handler = createRequestHandler(options.routes, upgrades)
  await using stack = new AsyncDisposableStack()
  const plain = createServer(HTTP_LIMITS, handler)
  const secure = await openSecureServers(options, handler, stack)
  const servers = [plain, ...secure.servers] as const
  const isPlainHttpOnly = servers.length === 1 && onMesh === undefined && findWorker === undefined
  const { server, dropUndecided } = isPlainHttpOnly
    ? { server: plain, dropUndecided: () => undefined }
    : createSharedPort({
        servers,
        secureFor: secure.choose,
        onMesh: onMesh && ((socket) => onMesh(socket, meshOriginOf(socket, false))),
        onMedia: findWorker && ((socket) => forwardIceTcp(socket, findWorker)),
      })
  server.maxConnections = MAX_CONNECTIONS
  const webSocketServers = acceptWebSockets(servers, upgrades, options)
  stack.defer(async () => {
    for (const webSocketServer of webSocketServers) webSocketServer.close()
    options.routes.portal.close()
    server.close()
    dropUndecided()
    for (const inner of servers) inner.closeAllConnections()
    await once(server, 'close')
  })
  await listen(server, port, address)
  const opened = stack.move()
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** Creates an HTTPS server for each certificate. `choose` picks the one for a new connection by its addresses. */
async function openSecureServers(
  { tls, publicTls, loopbackCert, log }: HttpServerOptions,
  handler: RequestListener,
  stack: AsyncDisposableStack,
): Promise<{ servers: Server[]; choose: (socket: Socket) => Server | undefined }> {
  if (tls === undefined) return { servers: [], choose: () => undefined }
  const options = {
    ...HTTP_LIMITS,
    ...(await readTls(tls)),
    handshakeTimeout: TLS_HANDSHAKE_MS,
    minVersion: 'TLSv1.2',
  } as const
  const publicServer = publicTls && stack.use(new PublicTls(publicTls, options, handler, log))
  await publicServer?.reload()
  const defaultServer = createTlsServer(
    { ...options, SNICallback: (name, done) => done(null, publicServer?.contextFor(name)) },
    handler,
  )
  stack.use(
    reloadTls(tls, log, (pair) => {
      defaultServer.setSecureContext({ ...options, ...pair })
      publicServer?.setFallback(pair)
    }),
  )
  const loopback = loopbackCert === undefined ? undefined : await openLoopbackServer(loopbackCert, options, handler)
  const extraServers = [loopback, publicServer].filter((other) => other !== undefined)
  const servers = [defaultServer, ...extraServers.map(({ server }) => server)]
  // A handshake fails if the client rejects the certificate or does not speak TLS. Neither is an error of the relay.
  for (const server of servers) server.on('tlsClientError', () => undefined)
  return { servers, choose: (socket) => extraServers.find((other) => other.takes(socket))?.server ?? defaultServer }
}

async function openLoopbackServer(
  file: string,
  options: ServerOptions,
  handler: RequestListener,
): Promise<Pick<PublicTls, 'server' | 'takes'>> {
  const pair = await readTls({ cert: file, key: file })
  const certificate = new X509Certificate(pair.cert)
  return {
    server: createTlsServer({ ...options, ...pair }, handler),
    takes: ({ localAddress = '' }) => {
      const address = plainAddress(localAddress)
      return isIPv4(address) && certificate.checkIP(address) !== undefined
    },
  }
}

function meshOriginOf({ remoteAddress = '', remotePort = 0 }: Socket, webSocket: boolean): MeshOrigin {
  return { address: remoteAddress, port: remotePort, webSocket }
}

/** Takes over an accepted WebSocket. `address` is the client's IP address. */
type SocketHandler = (socket: WebSocket, request: IncomingMessage, address: string) => void

/** Translates an error of `listen` into ERR_PORT_IN_USE or ERR_ADDRESS. Returns any other error unchanged. */
export function portError(error: unknown, port: number): unknown {
  const { code, address = '' } = error as { code?: string; address?: string }
  if (code === 'EADDRINUSE') return new NestriError('ERR_PORT_IN_USE', { port }, { cause: error })
  return code === 'EADDRNOTAVAIL' ? new NestriError('ERR_ADDRESS', { address }, { cause: error }) : error
}

async function listen(server: NetServer, port: number, address: string): Promise<void> {
  server.listen(port, address === '' ? undefined : address)
  try {
    await once(server, 'listening')
  } catch (error) {
    throw portError(error, port)
  }
}

/** Handles upgrade requests: refuses them, or passes the new WebSocket to the handler of its path. */
function acceptWebSockets(
  servers: readonly Server[],
  upgrades: Upgrades,
  options: HttpServerOptions,
): WebSocketServer[] {
  const { routes, log, onViewer, onRunner, onMesh } = options
  const handlers: Record<SocketName, SocketHandler | undefined> = {
    viewerSocket: (socket, _, address) => onViewer(socket, address),
    runnerSocket: onRunner,
    portalSocket: (socket, request) => routes.portal.accept(socket, request),
    meshSocket:
      onMesh &&
      ((socket, request, address) => onMesh(byteStreamOf(socket), { ...meshOriginOf(request.socket, true), address })),
  }
  const endpoints = Object.entries(handlers).map(([name, handler]) => {
    const route = ROUTES[name as SocketName]
    return { route, handler, webSockets: new WebSocketServer({ noServer: true, maxPayload: route.maxBodyBytes }) }
  })
  const onUpgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    socket.on('error', () => socket.destroy())
    const [path = ''] = (request.url ?? '').split('?', 1)
    const found = endpoints.find(({ route }) => route.paths.includes(path))
    const refuse = (error: NestriError): void => {
      routes.onRefused(error.code)
      refuseUpgrade(socket, error)
    }
    if (found?.handler === undefined)
      return refuse(new NestriError('ERR_NOT_FOUND', { path: path.slice(0, MAX_QUOTED_CHARS) }))
    const { route, handler, webSockets } = found
    const refusal = upgrades.refusalOf(request, path)
    if (refusal !== undefined) return refuse(refusal)
    const address = upgrades.addressOf(request)
    const upgrade = (): void =>
      webSockets.handleUpgrade(request, socket, head, (webSocket) => {
        upgrades.add(webSocket, address)
        try {
          handler(webSocket, request, address)
        } catch (error) {
          log.error({ err: error }, 'socket could not be served')
          webSocket.terminate()
        }
      })
    if (route.caller === 'library') routes.portal.admit(request).then(upgrade, refuse)
    else upgrade()
  }
  for (const server of servers) {
    server.timeout = STALL_MS
    server.on('clientError', (_error, socket) => socket.destroy())
    server.on('upgrade', onUpgrade)
  }
  return endpoints.map(({ webSockets }) => webSockets)
}
