// SPDX-License-Identifier: Apache-2.0
// Sends requests whose bodies may be streams, through the proxy that the environment names. It follows no redirect.

import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { Readable } from 'node:stream'
import type { Environment } from '@nestri/protocol'
import { isLoopback } from './reference.ts'

export interface Reply {
  /** Of the request that got this reply. */
  url: URL
  status: number
  header: (name: string) => string
  text: string
}

export interface Request {
  method: 'GET' | 'HEAD' | 'POST' | 'PUT'
  headers?: Record<string, string>
  /** A function gives the body anew for each attempt. */
  body?: string | (() => AsyncIterable<Buffer>)
  /** Whether the body must not follow a redirect to another origin. */
  isSecret?: boolean
}

/** Without any traffic. A registry may verify a large blob for minutes before it answers. */
const SILENCE_MS = { usual: 30_000, upload: 300_000 }
const MAX_REPLY_CHARS = 65_536

export class HttpClient implements Disposable {
  readonly #env: Environment
  /** By origin. */
  readonly #agents = new Map<string, http.Agent>()

  constructor(env: Environment) {
    this.#env = env
  }

  /** @throws the error of the connection, with its `code`, or that of the body */
  async send(url: URL, { method, headers = {}, body }: Request, signal: AbortSignal): Promise<Reply> {
    const { Agent, request } = url.protocol === 'https:' ? https : http
    const agent =
      this.#agents.get(url.origin) ?? new Agent({ keepAlive: true, ...(!isLoopback(url) && { proxyEnv: this.#env }) })
    this.#agents.set(url.origin, agent)
    const source = typeof body === 'function' ? Readable.from(body(), { objectMode: false }) : undefined
    const timeout = source === undefined ? SILENCE_MS.usual : SILENCE_MS.upload
    const sent = request(url, { method, headers: { 'user-agent': 'nestri-push', ...headers }, agent, signal, timeout })
    sent.on('timeout', () => sent.destroy(Object.assign(new Error('it does not answer'), { code: 'ETIMEDOUT' })))
    // A server that refuses a body closes the connection after its answer, which says more than that error.
    sent.on('error', () => undefined)
    if (source === undefined) sent.end(body)
    else source.on('error', (error) => sent.destroy(error)).pipe(sent)
    try {
      const [response] = (await once(sent, 'response')) as [http.IncomingMessage]
      let text = ''
      for await (const chunk of response) if ((text += String(chunk)).length > MAX_REPLY_CHARS) break
      return { url, status: response.statusCode ?? 0, text, header: (name) => String(response.headers[name] ?? '') }
    } finally {
      source?.destroy()
      if (!sent.writableEnded) sent.destroy()
    }
  }

  [Symbol.dispose](): void {
    for (const agent of this.#agents.values()) agent.destroy()
  }
}
