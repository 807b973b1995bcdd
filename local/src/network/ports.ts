// SPDX-License-Identifier: Apache-2.0
// Checks that the relay's ports are free before anything starts. If another program takes one in the meantime, the
// relay reports it.

import { once } from 'node:events'
import { createSocket } from 'node:dgram'
import { createServer, isIPv6 } from 'node:net'
import type { AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import { NestriError } from '@nestri/protocol'

export interface PortsWanted {
  /** TCP port of the page; 0 = a free one. */
  endpointPort: number
  /** First media port; 0 = the relay picks free ones. */
  mediaPort: number
  /** Whether other media ports do as well where these are taken: nobody has chosen them. */
  anyMediaPort?: boolean
  /** Number of media ports. */
  workers: number
  /** Address to listen on; empty = all. */
  address: string
}

/** The ports that are free: that of the page is chosen where 0 was asked for. */
export type FreePorts = Pick<PortsWanted, 'endpointPort' | 'mediaPort'>

/** @throws {NestriError} ERR_PORT_IN_USE with the first port that is taken, ERR_PORT_REFUSED where it is not permitted */
export async function claimPorts(wanted: PortsWanted): Promise<FreePorts> {
  const { address, mediaPort, anyMediaPort = false } = wanted
  const port = await tryTcp(wanted.endpointPort, address)
  // Browsers take localhost for ::1 first: the link would lead to whatever listens there, with its token.
  if (address === '127.0.0.1' && hasAddress('::1')) await tryTcp(port, '::1')
  try {
    await tryMedia(wanted)
  } catch (error) {
    if (!anyMediaPort || !isTaken(error)) throw error
    return { endpointPort: port, mediaPort: 0 }
  }
  return { endpointPort: port, mediaPort }
}

/**
 * Checks one number for TCP and UDP.
 * @throws {NestriError} as `claimPorts`
 */
export async function claimPortPair(port: number, address: string): Promise<void> {
  await tryTcp(port, address)
  await tryUdp(port, address)
}

async function tryMedia({ mediaPort, workers, address }: PortsWanted): Promise<void> {
  if (mediaPort === 0) return
  for (let i = 0; i < workers; i++) await claimPortPair(mediaPort + i, address)
}

function isTaken(error: unknown): boolean {
  return error instanceof NestriError && error.code === 'ERR_PORT_IN_USE'
}

function hasAddress(wanted: string): boolean {
  return Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === wanted) ?? false)
}

async function tryTcp(port: number, address: string): Promise<number> {
  const server = createServer()
  server.listen({ port, ...(address === '' ? {} : { host: address }) })
  await once(server, 'listening').catch((error: unknown) => refuse(port, error))
  const { port: taken } = server.address() as AddressInfo
  server.close()
  await once(server, 'close')
  return taken
}

async function tryUdp(port: number, address: string): Promise<void> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4')
  socket.bind({ port, ...(address === '' ? {} : { address }) })
  await once(socket, 'listening').catch((error: unknown) => refuse(port, error))
  socket.close()
  await once(socket, 'close')
}

function refuse(port: number, error: unknown): never {
  const { code, address = '' } = error as { code?: string; address?: string }
  if (code === 'EADDRNOTAVAIL') throw new NestriError('ERR_ADDRESS', { address }, { cause: error })
  if (code === 'EADDRINUSE') throw new NestriError('ERR_PORT_IN_USE', { port }, { cause: error })
  if (code === 'EACCES') throw new NestriError('ERR_PORT_REFUSED', { port }, { cause: error })
  throw error
}
