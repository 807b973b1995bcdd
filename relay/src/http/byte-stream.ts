// SPDX-License-Identifier: Apache-2.0
// Adapts a WebSocket to a byte stream, for mesh connections that arrive over HTTP.

import type { Duplex } from 'node:stream'
import { createWebSocketStream } from 'ws'
import type { WebSocket } from 'ws'

/** The bytes in a WebSocket's messages, as a stream that closes when the other end goes, as a TCP socket does. */
export function byteStreamOf(socket: WebSocket): Duplex {
  const stream = createWebSocketStream(socket)
  // By itself it waits for our own end to arrive, for ever where the other one is gone.
  return stream.once('end', () => stream.destroy())
}
