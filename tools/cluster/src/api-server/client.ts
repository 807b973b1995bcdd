// SPDX-License-Identifier: Apache-2.0
// A thin JSON client of one API server as one user, over a few kept-alive TLS connections.

import { Agent } from 'undici'
import type { Dispatcher } from 'undici'
import type { ClientConfig } from '../pki/kubeconfig.ts'

export interface RequestOptions {
  /** Sent as JSON, a string as it is. */
  body?: unknown
  /** Of the body. Default: application/json, for PATCH application/merge-patch+json. */
  contentType?: string
  signal?: AbortSignal
  /** Deadline for the whole answer, in ms (default 30 000). */
  timeoutMs?: number
}

/** Answer of an API server; refusals are answers too. */
export interface ApiAnswer<T = unknown> {
  status: number
  /** The body, or undefined where it is not JSON. */
  json: T
  text: string
}

/** Asks as one user. */
export class ApiClient {
  readonly #server: string
  readonly #agent: Agent

  constructor({ server, caPem, credentials }: ClientConfig) {
    this.#server = server
    this.#agent = new Agent({
      connections: 8,
      connect: { ca: caPem, cert: credentials.certificatePem, key: credentials.keyPem },
    })
  }

  /**
   * One request. `T` is what the caller expects of the answer; it is not checked.
   * @param path with its query, such as `/api/v1/namespaces/default/pods?limit=1`
   * @throws the error of the connection, or TimeoutError
   */
  async request<T = unknown>(method: string, path: string, options: RequestOptions = {}): Promise<ApiAnswer<T>> {
    const { body, contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' } = options
    const deadline = AbortSignal.timeout(options.timeoutMs ?? 30_000)
    const signal = options.signal === undefined ? deadline : AbortSignal.any([deadline, options.signal])
    const response = await this.#agent.request({
      origin: this.#server,
      path,
      method: method as Dispatcher.HttpMethod,
      headers: { accept: 'application/json', ...(body !== undefined && { 'content-type': contentType }) },
      body: body === undefined || typeof body === 'string' ? (body ?? null) : JSON.stringify(body),
      signal,
    })
    const text = await response.body.text()
    return { status: response.statusCode, json: parsed(text) as T, text }
  }

  /** Closes its connections; what is in flight fails. */
  async close(): Promise<void> {
    await this.#agent.destroy()
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
