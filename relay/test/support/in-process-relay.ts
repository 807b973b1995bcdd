// SPDX-License-Identifier: Apache-2.0
// A relay's admission, sessions, rooms and access list in the test's own process, on sockets in memory. No runner offers
// media, so there are no media workers.

import { EventEmitter, once } from 'node:events'
import type { RelayToRunner, RelayToViewer, RunnerMessage, ViewerMessage } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import type { WebSocket } from 'ws'
import { AccessFile } from '../../src/auth/access-file.ts'
import { Admission } from '../../src/auth/admission.ts'
import type { KeyFolder } from '../../src/auth/key-folder.ts'
import { IceServers } from '../../src/exposure/ice-servers.ts'
import { AccessSync } from '../../src/mesh/access-sync.ts'
import type { MeshHost } from '../../src/mesh/contract.ts'
import { RoomRegistry } from '../../src/rooms/registry.ts'
import { RunnerSession } from '../../src/sessions/runner-session.ts'
import { ViewerSession } from '../../src/sessions/viewer-session.ts'
import type { MediaWorkers } from '../../src/sfu/media-workers.ts'

const log = createLogger('relay', 'silent')
const ignore = (): undefined => undefined

/** The relay's end of a WebSocket, with methods to play the other end. */
export class MemorySocket<In, Out extends { type: string }> extends EventEmitter {
  readonly OPEN = 1
  readonly bufferedAmount = 0
  readonly received: Out[] = []
  readyState = 1

  get isOpen(): boolean {
    return this.readyState === this.OPEN
  }

  /** Sends a message to the relay and returns its next one of `types`, or an error. */
  async ask<T extends Out['type']>(message: In, ...types: T[]): Promise<Extract<Out, { type: T | 'error' }>> {
    const from = this.received.length
    this.emit('message', Buffer.from(JSON.stringify(message)), false)
    for (;;) {
      const answer = this.received.slice(from).find(({ type }) => type === 'error' || types.includes(type as T))
      if (answer !== undefined) return answer as Extract<Out, { type: T | 'error' }>
      await once(this, 'sent', { signal: AbortSignal.timeout(30_000) })
    }
  }

  send(text: string): void {
    this.received.push(JSON.parse(text) as Out)
    this.emit('sent')
  }

  ping(): void {
    this.emit('pong')
  }

  close(code = 1006): void {
    this.readyState = 3
    this.emit('close', code)
  }

  terminate(): void {
    this.close()
  }
}

export type ViewerSocket = MemorySocket<ViewerMessage, RelayToViewer>
export type RunnerSocket = MemorySocket<RunnerMessage, RelayToRunner>

export class InProcessRelay implements AsyncDisposable {
  readonly registry: RoomRegistry
  readonly #stack = new AsyncDisposableStack()
  readonly #deps

  /** Takes over `file`. */
  constructor(keys: KeyFolder, file: AccessFile, host: MeshHost) {
    const access = this.#stack.use(file).list
    const workers = { leastLoaded: ignore } as unknown as MediaWorkers
    const limits = { maxRooms: 0, maxViewers: 0 }
    this.registry = this.#stack.use(new RoomRegistry({ workers, access, log, ...limits, open: false, reach: ignore }))
    this.#stack.use(new AccessSync(host, access, log))
    const admission = new Admission(keys, 'token', access)
    this.#deps = { admission, keys, registry: this.registry, log, onRefused: ignore, otherRelays: () => [] }
  }

  static async start(keys: KeyFolder, persistDir: string, host: MeshHost): Promise<InProcessRelay> {
    return new InProcessRelay(keys, await AccessFile.open(persistDir, log), host)
  }

  viewer(): ViewerSocket {
    const socket: ViewerSocket = this.#socket()
    const ice = new IceServers({ stunServers: [], turnServers: [], turnSecretFile: undefined }, log)
    new ViewerSession(socket as unknown as WebSocket, { ...this.#deps, ice, address: '127.0.0.1', onJoined: ignore })
    return socket
  }

  runner(): RunnerSocket {
    const socket: RunnerSocket = this.#socket()
    new RunnerSession(socket as unknown as WebSocket, { ...this.#deps, onStats: ignore })
    return socket
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  #socket<In, Out extends { type: string }>(): MemorySocket<In, Out> {
    const socket = new MemorySocket<In, Out>()
    this.#stack.defer(() => socket.close())
    return socket
  }
}
