// SPDX-License-Identifier: Apache-2.0
// Serves TLS, plain HTTP, libp2p and media on one port, selected by the client's first byte. A TLS handshake record starts
// with 0x16 (RFC 8446 §5.1), libp2p with 0x13, the length of `/multistream/1.0.0`, and ICE-TCP with 0 or 1, the high byte
// of a STUN request's length. No HTTP method starts with any of these.

import type { Server as HttpServer } from 'node:http'
import { createServer } from 'node:net'
import type { Server, Socket } from 'node:net'
import { privateNetworkOf } from '@nestri/runtime'

const TLS_HANDSHAKE = 0x16
const MULTISTREAM = 0x13
/** A client that says nothing for so long is let go, in ms. */
const FIRST_BYTE_MS = 10_000
/** Of one public address, where the port takes media. No proxy stands in front of such a port. */
const MAX_PER_ADDRESS = 256

export interface SharedPortOptions {
  /** All servers that connections are handed to, the plain one first. */
  servers: readonly [HttpServer, ...HttpServer[]]
  /** The one for a TLS connection. Undefined: no TLS, which then is junk to the plain server. */
  secureFor: (socket: Socket) => HttpServer | undefined
  /** Take connections that speak libp2p and ICE-TCP; undefined: junk, too. */
  onMesh: ((socket: Socket) => void) | undefined
  onMedia: ((socket: Socket) => void) | undefined
}

export interface SharedPort {
  server: Server
  /** Ends the connections that no server has: those of media, and those that have not said anything yet. */
  dropUndecided: () => void
}

/** A listener that hands each connection to whom it is for; the servers listen to nothing themselves. */
export function createSharedPort({ servers, secureFor, onMesh, onMedia }: SharedPortOptions): SharedPort {
  const [plain] = servers
  const ours = new Set<Socket>()
  const isWithinLimit = onMedia === undefined ? () => true : addressLimit()
  const handOver = (socket: Socket, firstByte = 0): void => {
    const take = firstByte === MULTISTREAM ? onMesh : firstByte <= 1 ? onMedia : undefined
    const server = (firstByte === TLS_HANDSHAKE ? secureFor(socket) : undefined) ?? plain
    if (take === undefined || take !== onMedia) ours.delete(socket)
    // As each server has it where it listens itself: a plain client may end its side and still read the reply.
    socket.allowHalfOpen = server === plain && take === undefined
    if (take === undefined) server.emit('connection', socket)
    else take(socket)
  }
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    if (!isWithinLimit(socket)) return void socket.destroy()
    ours.add(socket)
    const drop = (): void => void socket.destroy()
    const timer = setTimeout(drop, FIRST_BYTE_MS)
    socket.on('error', drop).on('end', drop)
    socket.once('close', () => {
      clearTimeout(timer)
      ours.delete(socket)
    })
    socket.once('data', (first: Buffer) => {
      clearTimeout(timer)
      socket.pause().off('error', drop).off('end', drop)
      // Back into the socket's own buffer, from where everybody reads it like any other data.
      socket.unshift(first)
      handOver(socket, first[0])
      process.nextTick(() => socket.resume())
    })
  })
  // Servers begin to look for slow requests when they listen; these never do.
  for (const one of servers) one.emit('listening')
  server.once('close', () => {
    for (const one of servers) one.close()
  })
  const dropUndecided = (): void => {
    for (const socket of ours) socket.destroy()
  }
  return { server, dropUndecided }
}

/** Counts each socket that it admits until it closes. */
function addressLimit(): (socket: Socket) => boolean {
  const counts = new Map<string, number>()
  return (socket) => {
    const { remoteAddress: address = '' } = socket
    if (privateNetworkOf(address) !== undefined) return true
    const count = counts.get(address) ?? 0
    if (count >= MAX_PER_ADDRESS) return false
    counts.set(address, count + 1)
    socket.once('close', () => {
      const left = (counts.get(address) ?? 1) - 1
      if (left === 0) counts.delete(address)
      else counts.set(address, left)
    })
    return true
  }
}
