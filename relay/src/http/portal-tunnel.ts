// SPDX-License-Identifier: Apache-2.0
// Forwards `/portal/` to the library's portal, over the connection that the portal has opened (ADR 22).

import { existsSync, readFileSync, rmSync } from 'node:fs'
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import { connect } from 'node:http2'
import type { ClientHttp2Session } from 'node:http2'
import type { BlockList } from 'node:net'
import { join } from 'node:path'
import { NestriError } from '@nestri/protocol'
import {
  ADDRESS_HEADER,
  ORIGIN_HEADER,
  PORTAL_PATH,
  testerCommands,
  TUNNEL_PING_MS,
  TUNNEL_WINDOW_BYTES,
} from '@nestri/protocol/library'
import { keepAlive, replaceFileSync } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { WebSocket } from 'ws'
import type { KeyFolder, VerifyKey } from '../auth/key-folder.ts'
import { verifyToken } from '../auth/tokens.ts'
import { AbandonedStreams } from './abandoned-streams.ts'
import { byteStreamOf } from './byte-stream.ts'
import { clientAddress } from './client-address.ts'
import { ownOrigin } from './origin.ts'
import { bearerToken, COMMON_HEADERS, sendError } from './replies.ts'

export interface PortalTunnelOptions {
  keys: KeyFolder
  persistDir: string
  publicUrl: () => string
  trustedProxies: BlockList
  log: Logger
}

/**
 * They describe one connection, and HTTP/2 forbids most of them (RFC 9113 §8.2.2). A length that the body then misses
 * would be a protocol error, and 1,000 of those end the tunnel.
 */
const HOP_HEADER =
  /^(connection|content-length|expect|host|http2-settings|keep-alive|proxy-connection|te|transfer-encoding|upgrade)$/
const RESPONSE_HEADER = /^(cache-control|content-length|content-type|location|set-cookie|x-accel-buffering)$/
/** A public relay has other homes, whose links a script at its origin could read. */
const NO_SCRIPTS = { 'content-security-policy': "default-src 'none'; sandbox" }
/** Requests that the portal has not answered yet. */
const MAX_PENDING = { all: 2_048, perAddress: 512 }
/** Testers get only half of each limit, so that a crowd of them leaves room for members, also at the same address. */
const TESTERS_SHARE = 0.5
const TESTER_PATHS = new Set(Object.keys(testerCommands).map((command) => `${PORTAL_PATH}${command}`))

export class PortalTunnel {
  readonly #options: PortalTunnelOptions
  /** Names the home whose library this relay serves. Another home would get the cookies of its friends. */
  readonly #homeFile: string
  readonly #admitted = new WeakMap<IncomingMessage, VerifyKey>()
  readonly #pending = new Map<ServerResponse, string>()
  #tunnel: { socket: WebSocket; session: ClientHttp2Session; key: VerifyKey } | undefined
  #abandoned = new AbandonedStreams()

  constructor(options: PortalTunnelOptions) {
    this.#options = options
    this.#homeFile = join(options.persistDir, 'library-home')
  }

  /** @throws {NestriError} ERR_TOKEN_* or ERR_PORTAL_TAKEN */
  async admit(request: IncomingMessage): Promise<void> {
    const { keys, log } = this.#options
    const { key } = await verifyToken(keys, bearerToken(request) ?? '', ['operator'])
    try {
      const owner = this.#owner()
      if (owner !== undefined && owner !== key.home) throw new NestriError('ERR_PORTAL_TAKEN')
      // Synchronous, so that two homes cannot both find the place free.
      if (owner === undefined && key.home !== undefined) replaceFileSync(this.#homeFile, key.home)
    } catch (error) {
      if (error instanceof NestriError) throw error
      log.error({ err: error }, "the library's site could not be stored")
      throw new NestriError('ERR_INTERNAL')
    }
    this.#admitted.set(request, key)
  }

  /** Takes over the socket of an admitted request. It replaces an earlier one, whose portal may have crashed. */
  accept(socket: WebSocket, request: IncomingMessage): void {
    const key = this.#admitted.get(request)
    if (key === undefined) throw new Error('the portal was not admitted')
    this.close()
    keepAlive(socket, TUNNEL_PING_MS)
    const session = connect('http://portal', {
      createConnection: () => byteStreamOf(socket),
      settings: { enablePush: false },
    })
    session.once('connect', () => session.destroyed || session.setLocalWindowSize(TUNNEL_WINDOW_BYTES))
    session.on('error', (error) => this.#options.log.info({ err: error }, 'portal connection failed'))
    session.once('close', () => socket.terminate())
    socket.once('close', () => session.destroy())
    this.#tunnel = { socket, session, key }
    this.#abandoned = new AbandonedStreams()
    this.#options.log.info('portal connected')
  }

  /** @throws {NestriError} ERR_PORTAL_AWAY or ERR_PORTAL_BUSY */
  forward(request: IncomingMessage, response: ServerResponse): void {
    const session = this.#session()
    if (session === undefined) return this.#answerAlone(request, response)
    const address = clientAddress(request, this.#options.trustedProxies)
    this.#assertRoomFor(address, TESTER_PATHS.has(request.url?.split('?')[0] ?? '') ? TESTERS_SHARE : 1)
    const stream = session.request({
      ...headersWhere(request.headers, (name) => !HOP_HEADER.test(name)),
      ':method': request.method,
      ':path': request.url,
      [ADDRESS_HEADER]: address,
      [ORIGIN_HEADER]: ownOrigin(request, this.#options.publicUrl()),
    })
    // Counted until the portal answers, also if the client leaves first.
    this.#pending.set(response, address)
    stream.once('close', () => this.#pending.delete(response))
    if (!stream.writableEnded) request.pipe(stream)
    stream.once('response', (headers) => {
      this.#pending.delete(response)
      if (response.destroyed) return
      const allowed = headersWhere(headers, (name) => RESPONSE_HEADER.test(name))
      stream.pipe(response.writeHead(headers[':status'] ?? 502, { ...allowed, ...COMMON_HEADERS, ...NO_SCRIPTS }))
    })
    stream.on('error', (error) => this.#options.log.debug({ err: error }, 'portal request failed'))
    stream.once('close', () => response.writableEnded || sendError(response, new NestriError('ERR_PORTAL_AWAY')))
    response.once('close', () => {
      request.unpipe(stream).resume()
      this.#abandoned.add(stream)
    })
  }

  close(): void {
    this.#tunnel?.session.destroy()
    this.#tunnel?.socket.terminate()
  }

  #session(): ClientHttp2Session | undefined {
    if (this.#tunnel !== undefined && !this.#options.keys.isCurrent(this.#tunnel.key)) {
      this.close()
      this.#tunnel = undefined
    }
    const session = this.#tunnel?.session
    return session?.closed === false && !session.destroyed ? session : undefined
  }

  #answerAlone(request: IncomingMessage, response: ServerResponse): void {
    request.resume()
    const hasLibrary =
      this.#tunnel !== undefined || this.#options.keys.count('portal') > 0 || this.#owner() !== undefined
    if (hasLibrary || request.url !== `${PORTAL_PATH}me`) throw new NestriError('ERR_PORTAL_AWAY')
    response.writeHead(204, { ...COMMON_HEADERS, 'cache-control': 'no-store' }).end()
  }

  #assertRoomFor(address: string, share: number): void {
    const own = [...this.#pending.values()].filter((other) => other === address).length
    if (this.#pending.size >= MAX_PENDING.all * share || own >= MAX_PENDING.perAddress * share)
      throw new NestriError('ERR_PORTAL_BUSY')
  }

  #owner(): string | undefined {
    if (!existsSync(this.#homeFile)) return undefined
    const home = readFileSync(this.#homeFile, 'utf8')
    if (this.#options.keys.hasHome(home)) return home
    rmSync(this.#homeFile)
    return undefined
  }
}

function headersWhere(headers: IncomingHttpHeaders, isKept: (name: string) => boolean): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => isKept(name)))
}
