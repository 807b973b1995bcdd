// SPDX-License-Identifier: Apache-2.0
// Serves TLS, plain HTTP and libp2p on one port, selected by the client's first byte. A TLS handshake record starts
// with 0x16 (RFC 8446 §5.1) and libp2p with 0x13, the length of `/multistream/1.0.0`. No HTTP method starts with
// either.

import type { Server as HttpServer } from 'node:http'
import type { Server as HttpsServer } from 'node:https'
import { createServer } from 'node:net'
import type { Server, Socket } from 'node:net'

const TLS_HANDSHAKE = 0x16
const MULTISTREAM = 0x13
/** A client that says nothing for so long is let go, in ms. */
const FIRST_BYTE_MS = 10_000

export interface SharedPortOptions {
  /** Undefined: no TLS, which then is junk to the plain server. */
  secure: HttpsServer | undefined
  plain: HttpServer
  /** Takes connections that speak libp2p; undefined: junk, too. */
  onMesh: ((socket: Socket) => void) | undefined
}

export interface SharedPort {
  server: Server
  /** Ends connections that have not said anything yet. */
  dropUndecided: () => void
}

/** A listener that hands each connection to whom it is for; the servers listen to nothing themselves. */
export function createSharedPort({ secure, plain, onMesh }: SharedPortOptions): SharedPort {
  const undecided = new Set<Socket>()
  const handOver = (socket: Socket, firstByte: number | undefined): void => {
    const isMesh = firstByte === MULTISTREAM && onMesh !== undefined
    const server = firstByte === TLS_HANDSHAKE && secure !== undefined ? secure : plain
    // As each server has it where it listens itself: a plain client may end its side and still read the reply.
    socket.allowHalfOpen = server === plain && !isMesh
    if (isMesh) onMesh(socket)
    else server.emit('connection', socket)
  }
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    undecided.add(socket)
    const drop = (): void => void socket.destroy()
    const timer = setTimeout(drop, FIRST_BYTE_MS)
    const decided = (): void => {
      clearTimeout(timer)
      undecided.delete(socket)
      socket.off('error', drop)
      socket.off('end', drop)
      socket.off('close', decided)
    }
    socket.on('error', drop)
    socket.on('end', drop)
    socket.on('close', decided)
    socket.once('data', (first: Buffer) => {
      socket.pause()
      decided()
      // Back into the socket's own buffer, from where everybody reads it like any other data.
      socket.unshift(first)
      handOver(socket, first[0])
      process.nextTick(() => socket.resume())
    })
  })
  // Servers begin to look for slow requests when they listen; these never do.
  const inner = secure === undefined ? [plain] : [secure, plain]
  for (const one of inner) one.emit('listening')
  server.once('close', () => {
    for (const one of inner) one.close()
  })
  const dropUndecided = (): void => {
    for (const socket of undecided) socket.destroy()
  }
  return { server, dropUndecided }
}
