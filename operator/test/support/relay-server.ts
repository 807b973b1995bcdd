// SPDX-License-Identifier: Apache-2.0
// An HTTP server that answers as a relay pod does, with rooms that a test writes down, and misbehaves where it should.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { ReachInfo, RoomInfo } from '@nestri/protocol'

export class RelayServer implements AsyncDisposable {
  /** Requests so far, `METHOD path`. */
  readonly asked: string[] = []
  /** Authorization headers so far. */
  readonly tokens: string[] = []
  draining = false
  /** How it says that it is reached; undefined as from an older relay. */
  reach: ReachInfo | undefined
  /** Answers of new watches: the status, or 200. */
  status = 200
  readonly #rooms = new Map<string, RoomInfo>()
  readonly #watches = new Set<ServerResponse>()
  readonly #server: Server = createServer((request, response) => this.#serve(request, response))

  static async start(address = '127.0.0.1', port = 0): Promise<RelayServer> {
    const relay = new RelayServer()
    relay.#server.listen(port, address)
    await once(relay.#server, 'listening')
    return relay
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get watches(): number {
    return this.#watches.size
  }

  setRooms(...rooms: RoomInfo[]): void {
    this.#rooms.clear()
    for (const info of rooms) this.#rooms.set(info.room, info)
    this.write(this.#event())
  }

  /** Writes raw text to every watch. */
  write(text: string): void {
    for (const watch of this.#watches) watch.write(text)
  }

  /** Cuts every watch without a word. */
  cut(): void {
    for (const watch of this.#watches) watch.destroy()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections()
    this.#server.close()
    await once(this.#server, 'close')
  }

  #event(): string {
    const { draining, reach } = this
    const list = { rooms: [...this.#rooms.values()], draining, refusals: [], reach }
    return `event: rooms\ndata: ${JSON.stringify(list)}\n\n`
  }

  #serve({ method = '', url = '', headers }: IncomingMessage, response: ServerResponse): void {
    this.asked.push(`${method} ${url}`)
    this.tokens.push(headers.authorization ?? '')
    if (url === '/api/drain') {
      this.draining = method === 'POST'
      response.end('{}')
      this.write(this.#event())
      return
    }
    if (/^\/api\/rooms\/[^/]+\/close$/.test(url)) {
      response.writeHead(this.status === 200 ? 204 : this.status).end('no such right')
      return
    }
    if (this.status !== 200) {
      response.writeHead(this.status).end('{"code":"ERR_TOKEN"}')
      return
    }
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    this.#watches.add(response)
    response.on('close', () => this.#watches.delete(response))
    response.write(this.#event())
  }
}
