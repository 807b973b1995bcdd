// SPDX-License-Identifier: Apache-2.0
// The connection over which one relay sends us its `/portal/` requests (ADR 22).

import { addAbortListener } from 'node:events'
import type { Http2Server } from 'node:http2'
import { isIPv6 } from 'node:net'
import { MAX_TUNNEL_MESSAGE_BYTES, TUNNEL_PATH, TUNNEL_PING_MS } from '@nestri/protocol/library'
import { readLimited, RelayRefusal } from '@nestri/room'
import { keepAlive } from '@nestri/runtime'
import { createWebSocketStream, WebSocket } from 'ws'
import type { RelayAddress } from '../backend.ts'

export interface TunnelOptions {
  token: string
  server: Http2Server
  signal: AbortSignal
  onOpen: () => void
}

/**
 * Serves requests until the connection ends or the signal aborts.
 * @throws {RelayRefusal} or the connection's error
 */
export async function runTunnel(
  { name, host, port, ca }: RelayAddress,
  { token, server, signal, onOpen }: TunnelOptions,
): Promise<void> {
  signal.throwIfAborted()
  const socket = new WebSocket(
    `${ca === undefined ? 'ws' : 'wss'}://${isIPv6(host) ? `[${host}]` : host}:${port}${TUNNEL_PATH}`,
    {
      headers: { authorization: `Bearer ${token}` },
      handshakeTimeout: TUNNEL_PING_MS,
      maxPayload: MAX_TUNNEL_MESSAGE_BYTES,
      ...(ca !== undefined && ca !== 'system' && { ca }),
    },
  )
  const { promise, resolve, reject } = Promise.withResolvers<unknown>()
  using _abort = addAbortListener(signal, resolve)
  socket.on('error', reject).once('close', resolve)
  socket.once('unexpected-response', (_, response) => {
    readLimited(response).then(
      (text) => reject(new RelayRefusal(`${name} answered ${response.statusCode}: ${text}`)),
      reject,
    )
  })
  socket.once('open', () => {
    const stream = createWebSocketStream(socket)
    socket.once('close', () => stream.destroy())
    keepAlive(socket, TUNNEL_PING_MS)
    server.emit('connection', stream)
    onOpen()
  })
  await promise.finally(() => socket.terminate())
}
