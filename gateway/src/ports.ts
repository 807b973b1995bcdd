// SPDX-License-Identifier: Apache-2.0
// Serves HTTP, TLS and encrypted RTSP on each TCP port, selected by the client's first byte.

import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import type { RequestListener } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { createServer } from 'node:net'
import type { Socket } from 'node:net'
import { ExitError, messageOf } from '@nestri/runtime'

const FIRST_BYTES = { tls: 0x16, rtsp: 0x80 }
/** For the first byte, for the TLS handshake, and for the request. */
const STEP_MS = 10_000
/** Longer than the portal waits for a PIN. It frees the place of a client that never reads its answer. */
const LIFETIME_MS = 11 * 60_000
export const MAX_PER_ADDRESS = 128
const MAX_CONNECTIONS = 4_000

export interface PortOptions {
  address: string
  ports: readonly number[]
  tls: { key: string; cert: string }
  onRequest: RequestListener
  onRtsp: (socket: Socket) => void
}

/** @throws {ExitError} if a port cannot be opened */
export async function openPorts({ address, ports, tls, onRequest, onRtsp }: PortOptions): Promise<Disposable> {
  using stack = new DisposableStack()
  const limits = { headersTimeout: STEP_MS, requestTimeout: STEP_MS, connectionsCheckingInterval: STEP_MS / 2 }
  // Apps sign their own certificates. Each request is checked against the exact certificate that was paired.
  const anyClient = { requestCert: true, rejectUnauthorized: false, handshakeTimeout: STEP_MS }
  const plain = createHttpServer(limits, onRequest)
  const secure = createHttpsServer({ ...limits, ...tls, ...anyClient }, onRequest)
  for (const server of [plain, secure]) {
    // Otherwise pipelined requests would get around the limit on connections.
    server.maxRequestsPerSocket = 1
    // The check for slow requests starts with this event.
    server.emit('listening')
    stack.defer(() => server.close())
  }
  const connections = stack.use(new Connections())
  const onConnection = (socket: Socket): void => {
    if (!connections.admit(socket)) return
    socket.setTimeout(STEP_MS, () => socket.destroy())
    socket.once('data', (first: Buffer) => {
      socket.setTimeout(0).pause().unshift(first)
      if (first[0] === FIRST_BYTES.rtsp) onRtsp(socket)
      else (first[0] === FIRST_BYTES.tls ? secure : plain).emit('connection', socket)
      process.nextTick(() => socket.resume())
    })
  }
  for (const port of ports) {
    const server = createServer({ noDelay: true }, onConnection).listen(port, address)
    server.maxConnections = MAX_CONNECTIONS
    stack.defer(() => server.close())
    await once(server, 'listening').catch((error: unknown) => {
      throw new ExitError(1, `The gateway cannot open TCP port ${port}: ${messageOf(error)}`)
    })
  }
  return stack.move()
}

class Connections implements Disposable {
  readonly #byAddress = new Map<string, Set<Socket>>()

  /** Closes the socket and returns false if its address has too many. */
  admit(socket: Socket): boolean {
    const { remoteAddress = '' } = socket
    const sockets = this.#byAddress.get(remoteAddress) ?? new Set()
    const drop = (): void => void socket.destroy()
    if (sockets.size >= MAX_PER_ADDRESS) {
      drop()
      return false
    }
    this.#byAddress.set(remoteAddress, sockets.add(socket))
    const timer = setTimeout(drop, LIFETIME_MS)
    socket.on('error', drop).once('close', () => {
      clearTimeout(timer)
      sockets.delete(socket)
      if (sockets.size === 0) this.#byAddress.delete(remoteAddress)
    })
    return true
  }

  [Symbol.dispose](): void {
    for (const sockets of this.#byAddress.values()) for (const socket of sockets) socket.destroy()
  }
}
