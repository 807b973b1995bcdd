// SPDX-License-Identifier: Apache-2.0
// An API server that misbehaves as a test says: it answers each request by the next step of a script.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { ClusterAccess } from '../../src/kube/kube-config.ts'
import type { KubeObject } from '../../src/kube/objects.ts'

export type Step = (response: ServerResponse, request: IncomingMessage) => void

/** What was asked. */
export interface Asked {
  method: string
  path: string
  query: URLSearchParams
  authorization: string
  atMs: number
}

/** A server with a script; when that is over it leaves requests unanswered. */
export class FaultServer implements AsyncDisposable {
  readonly asked: Asked[] = []
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  #steps: Step[] = []
  connections = 0
  /** Times that credentials were read. */
  credentialReads = 0

  constructor() {
    this.#server = createServer((request, response) => {
      const url = new URL(request.url ?? '', 'http://server')
      const { authorization = '' } = request.headers
      const atMs = performance.now()
      this.asked.push({
        method: request.method ?? '',
        path: url.pathname,
        query: url.searchParams,
        authorization,
        atMs,
      })
      request.resume()
      this.#steps.shift()?.(response, request)
    })
    this.#server.on('connection', (socket) => {
      this.connections += 1
      this.#sockets.add(socket)
      socket.on('close', () => this.#sockets.delete(socket))
    })
  }

  async listen(port = 0): Promise<void> {
    this.#server.listen(port, '127.0.0.1')
    await once(this.#server, 'listening')
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get access(): ClusterAccess {
    return {
      server: `http://127.0.0.1:${this.port}`,
      namespace: 'default',
      credentials: async () => {
        this.credentialReads += 1
        return await Promise.resolve({ headers: { authorization: `Bearer ${this.credentialReads}` }, tls: {} })
      },
    }
  }

  /** Answers the next requests by these steps, one each. */
  script(...steps: Step[]): void {
    this.#steps.push(...steps)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy()
    this.#server.close()
    await once(this.#server, 'close')
  }
}

export function json(status: number, body: unknown, headers: Record<string, string> = {}): Step {
  return (response) => {
    response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(body))
  }
}

export function refusal(code: number, reason: string, headers: Record<string, string> = {}): Step {
  return json(code, { kind: 'Status', code, reason, message: `${reason} by the test` }, headers)
}

export const cut: Step = (response) => response.socket?.destroy()
export const hang: Step = () => undefined

/** A watch that says `text` and goes on. */
export function open(...text: string[]): Step {
  return (response) => {
    response.writeHead(200, { 'content-type': 'application/json' })
    response.write(text.join(''))
  }
}

/** A watch that says `text` and ends in order. */
export function ended(...text: string[]): Step {
  return (response) => {
    response.writeHead(200, { 'content-type': 'application/json' }).end(text.join(''))
  }
}

/** A watch that says `text` and breaks. */
export function broken(...text: string[]): Step {
  return (response) => {
    response.writeHead(200, { 'content-type': 'application/json' })
    response.write(text.join(''), () => response.socket?.destroy())
  }
}

export function configMap(name: string, resourceVersion: number, uid = `uid-${name}`, data = {}): KubeObject {
  const metadata = { namespace: 'default', name, uid, resourceVersion: String(resourceVersion) }
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data } as KubeObject
}

export function line(type: string, object: unknown): string {
  return `${JSON.stringify({ type, object })}\n`
}

/** The bookmark that ends the initial state. */
export function initialEnd(resourceVersion: number): string {
  const annotations = { 'k8s.io/initial-events-end': 'true' }
  return line('BOOKMARK', { kind: 'ConfigMap', metadata: { resourceVersion: String(resourceVersion), annotations } })
}

export function bookmark(resourceVersion: number): string {
  return line('BOOKMARK', { kind: 'ConfigMap', metadata: { resourceVersion: String(resourceVersion) } })
}
