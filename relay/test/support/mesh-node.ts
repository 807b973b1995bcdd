// SPDX-License-Identifier: Apache-2.0
// A relay's place in the mesh without the relay: the real host behind a real port of loopback.

import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createLogger, waitFor } from '@nestri/runtime'
import { makeKeys } from '@nestri/testing'
import { KeyFolder } from '../../src/auth/key-folder.ts'
import { meshMembership } from '../../src/auth/mesh-membership.ts'
import { createSharedPort } from '../../src/http/shared-port.ts'
import { openMeshHost } from '../../src/mesh/host.ts'
import type { MeshHostOptions, OpenMeshHost } from '../../src/mesh/host.ts'

export interface MeshNode extends AsyncDisposable {
  host: OpenMeshHost
  port: number
  /** Where other nodes reach it, as a setting says it. */
  endpoint: string
  folder: string
}

export interface MeshNodeOptions extends Partial<MeshHostOptions> {
  /** Folder of the mesh's keys; nodes with the same one are members of one mesh. Absent: anybody is a member. */
  keys?: string
  /** Address and port to listen on; a free port of 127.0.0.1 when absent. */
  address?: string
  port?: number
}

/** A folder that is gone when it is disposed of. */
export async function aFolder(): Promise<AsyncDisposable & { path: string }> {
  const path = await mkdtemp(join(tmpdir(), 'nestri-mesh-'))
  return { path, [Symbol.asyncDispose]: async () => await rm(path, { recursive: true, force: true }) }
}

/** A folder with a key of a new mesh. */
export async function aMesh(): Promise<AsyncDisposable & { path: string }> {
  const folder = await aFolder()
  await makeKeys(folder.path)
  return folder
}

/** Opens a node. Its folder goes with it unless `persistDir` names one. */
export async function startNode(options: MeshNodeOptions = {}): Promise<MeshNode> {
  const log = createLogger('mesh', process.env['TEST_VERBOSE'] === '1' ? 'debug' : 'silent')
  await using stack = new AsyncDisposableStack()
  const folder = options.persistDir ?? stack.use(await aFolder()).path
  const membership =
    options.keys === undefined
      ? meshMembership(stack.use(await KeyFolder.open(folder, log)), 'open')
      : meshMembership(stack.use(await KeyFolder.open(options.keys, log)), 'token')
  const http = createServer((_request, response) => response.end('ok'))
  let isOpen = false
  const { server, dropUndecided } = createSharedPort({
    servers: [http],
    secureFor: () => undefined,
    onMedia: undefined,
    onMesh: (socket) => {
      // The port opens before the host does. As in the relay, a peer that comes too early is dropped and dials again.
      if (!isOpen) socket.destroy()
      else
        host.accept(socket, {
          address: socket.remoteAddress ?? '',
          port: socket.remotePort ?? 0,
          webSocket: false,
        })
    },
  })
  const address = options.address ?? '127.0.0.1'
  server.listen(options.port ?? 0, address)
  await once(server, 'listening')
  stack.defer(async () => {
    server.close()
    dropUndecided()
    http.closeAllConnections()
    await once(server, 'close')
  })
  const { port } = server.address() as AddressInfo
  const host = await openMeshHost({
    persistDir: folder,
    regenIdentity: false,
    announce: () => [`/ip4/${address}/tcp/${port}`],
    membership,
    peers: [],
    dns: '',
    mdns: false,
    allow: [],
    log,
    ...options,
  })
  stack.use(host)
  isOpen = true
  const opened = stack.move()
  const endpoint = `${address}:${port}`
  return { host, port, endpoint, folder, [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}

/** Waits until each of `nodes` is connected to all others. */
export async function together(...nodes: readonly MeshNode[]): Promise<void> {
  const isWhole = (): boolean =>
    nodes.every(({ host }) => nodes.every((other) => other.host === host || host.peers.includes(other.host.id)))
  await waitFor(isWhole, { what: `a mesh of ${nodes.length}`, deadlineMs: 30_000, everyMs: 10 })
}
