// SPDX-License-Identifier: Apache-2.0
// Serves one RTSP connection, which carries one request.

import type { Duplex } from 'node:stream'
import type { RtspDialog } from './dialog.ts'
import { envelopeBytes, HEADER_BYTES } from './envelope.ts'

/** An ANNOUNCE has about 2 KB. */
const MAX_REQUEST_BYTES = 16_384
/** Apps wait no longer. */
const DEADLINE_MS = 15_000

/** Closes the socket without an answer unless one of the waiting launches takes the request. */
export function serveRtsp(socket: Duplex, dialogs: () => Iterable<RtspDialog>): void {
  const timer = setTimeout(() => socket.destroy(), DEADLINE_MS)
  let received = Buffer.alloc(0)
  const onData = (chunk: Buffer): void => {
    received = Buffer.concat([received, chunk])
    if (received.length < HEADER_BYTES) return
    const length = envelopeBytes(received)
    if (length > MAX_REQUEST_BYTES) return void socket.destroy()
    if (received.length < length) return
    socket.off('data', onData)
    for (const dialog of dialogs()) {
      const answer = dialog.take(received.subarray(0, length))
      if (answer !== undefined) return void answer.then((bytes) => socket.end(bytes))
    }
    socket.destroy()
  }
  socket.on('data', onData).once('close', () => clearTimeout(timer))
}
