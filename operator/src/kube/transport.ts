// SPDX-License-Identifier: Apache-2.0
// HTTP to one API server over undici: a pool of kept connections for requests, one connection for each watch, credentials
// that are read again as they are rotated, deadlines and size limits on everything, and request metrics.

import { backoffMs, messageOf, systemClock } from '@nestri/runtime'
import type { Clock } from '@nestri/runtime'
import { Agent, ProxyAgent } from 'undici'
import type { Dispatcher } from 'undici'
import { unlessAborted } from './abort.ts'
import { ApiError, ConnectionError } from './errors.ts'
import type { StatusBody } from './errors.ts'
import type { ClusterAccess, Credentials } from './kube-config.ts'
import type { KubeMetrics } from './metrics.ts'

export interface HttpRequest {
  method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  /** Path and query. */
  path: string
  /** For the metrics: the Kubernetes verb. */
  verb: string
  body?: string
  contentType?: string
  /** Longest time until the whole answer is read, in ms; of a stream, until its headers are. */
  timeoutMs: number
  /** Longest answer, in bytes; of a stream, of one that is a refusal. */
  maxBytes: number
  signal?: AbortSignal | undefined
}

/** An answer below 400. */
export interface HttpAnswer {
  status: number
  text: string
  /** `Warning` headers (RFC 9111 §5.5), as the API server gives on deprecated APIs and unknown fields. */
  warnings: readonly string[]
}

export interface TransportOptions {
  access: ClusterAccess
  metrics: KubeMetrics
  /** As `nestri-operator/0.1.0`. */
  userAgent: string
  /** Connections for requests; watches have their own. */
  connections?: number
  clock?: Clock
}

/** Requests to one API server. */
export interface Transport extends AsyncDisposable {
  /** Host and port, for metrics. */
  readonly host: string
  /**
   * @throws {ApiError} on an answer of 400 and above
   * @throws {ConnectionError} where there was no complete answer
   */
  request: (request: HttpRequest) => Promise<HttpAnswer>
  /**
   * Opens an answer that goes on, in chunks as they come.
   * @param idleMs longest silence before the stream is given up with ConnectionError STALLED
   */
  stream: (request: HttpRequest, idleMs: number) => Promise<AsyncIterable<Buffer>>
}

const CONNECTIONS = 12
/** Shorter than the API server's own 90 s, so that a request rarely meets a connection that is being closed. */
const KEEP_ALIVE_MS = 30_000
const TCP_KEEP_ALIVE_MS = 15_000
const CONNECT_TIMEOUT_MS = 10_000
/** Credentials are read again after this time, as client-go does with token files. */
const CREDENTIALS_MS = 60_000
/** The largest request body that the API server takes by default (3 MiB), in bytes. */
const MAX_REQUEST_BYTES = 3 * 1024 * 1024

/** Opens nothing yet: connections are made as they are needed. */
export function createTransport(options: TransportOptions): Transport {
  return new UndiciTransport(options)
}

interface Pools {
  /** What the pools were made with. */
  key: string
  requests: Dispatcher
  streams: Dispatcher
}

class UndiciTransport implements Transport {
  readonly host: string
  readonly #origin: string
  readonly #prefix: string
  readonly #options: TransportOptions
  readonly #clock: Clock
  #credentials: { value: Promise<Credentials>; untilMs: number } | undefined
  #pools: Pools | undefined
  #closed = false

  constructor(options: TransportOptions) {
    const server = new URL(options.access.server)
    this.host = server.host
    this.#origin = server.origin
    this.#prefix = server.pathname === '/' ? '' : server.pathname
    this.#options = options
    this.#clock = options.clock ?? systemClock
  }

  async request(request: HttpRequest): Promise<HttpAnswer> {
    using deadline = new Deadline(request.timeoutMs, request.signal)
    const startMs = this.#clock.monotonicMs()
    let code = '<error>'
    try {
      const { statusCode, headers, body } = await this.#send(request, deadline.signal, 'requests')
      code = String(statusCode)
      const text = await readText(body, request.maxBytes)
      if (statusCode >= 400) throw this.#refusal(statusCode, headers, text)
      return { status: statusCode, text, warnings: headerValues(headers['warning']) }
    } catch (error) {
      throw toFailure(error, request, deadline)
    } finally {
      this.#count(request, code, startMs)
    }
  }

  async stream(request: HttpRequest, idleMs: number): Promise<AsyncIterable<Buffer>> {
    const deadline = new Deadline(request.timeoutMs, request.signal)
    const startMs = this.#clock.monotonicMs()
    let code = '<error>'
    try {
      const { statusCode, headers, body } = await this.#send(request, deadline.signal, 'streams', idleMs)
      code = String(statusCode)
      if (statusCode >= 400) throw this.#refusal(statusCode, headers, await readText(body, request.maxBytes))
      const contentType = headerValues(headers['content-type'])[0] ?? ''
      if (!contentType.startsWith('application/json')) {
        body.destroy()
        throw unexpectedContent(contentType)
      }
      deadline.clearTimer()
      return chunksOf(body, request, deadline)
    } catch (error) {
      const failure = toFailure(error, request, deadline)
      deadline[Symbol.dispose]()
      throw failure
    } finally {
      this.#count(request, code, startMs)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true
    const pools = this.#pools
    this.#pools = undefined
    await Promise.all([pools?.requests.destroy(), pools?.streams.destroy()])
  }

  async #send(
    request: HttpRequest,
    signal: AbortSignal,
    pool: 'requests' | 'streams',
    bodyTimeoutMs: number = request.timeoutMs,
  ): Promise<Dispatcher.ResponseData> {
    if (request.body !== undefined && Buffer.byteLength(request.body) > MAX_REQUEST_BYTES) {
      throw new ConnectionError('the object is larger than the 3 MiB that the API server takes', {
        code: 'BODY_TOO_LARGE',
        sent: false,
      })
    }
    // A program that prints credentials may never end.
    const credentials = await unlessAborted(this.#currentCredentials(), signal)
    const answer = await this.#poolsFor(credentials)[pool].request({
      origin: this.#origin,
      path: this.#prefix + request.path,
      method: request.method,
      headers: {
        ...credentials.headers,
        accept: 'application/json',
        'user-agent': this.#options.userAgent,
        ...(request.contentType === undefined ? {} : { 'content-type': request.contentType }),
      },
      body: request.body ?? null,
      signal,
      headersTimeout: request.timeoutMs,
      bodyTimeout: bodyTimeoutMs,
    })
    // A body that is given up emits an error though nobody waits for it any more.
    answer.body.on('error', () => undefined)
    return answer
  }

  async #currentCredentials(): Promise<Credentials> {
    const nowMs = this.#clock.monotonicMs()
    if (this.#credentials === undefined || nowMs >= this.#credentials.untilMs) {
      const value = this.#options.access.credentials()
      this.#credentials = { value, untilMs: nowMs + CREDENTIALS_MS }
      value.catch(() => {
        this.#credentials = undefined
      })
    }
    return await this.#credentials.value
  }

  /** New certificates need new connections; streams on the old ones go on until they end. */
  #poolsFor({ tls }: Credentials): Pools {
    if (this.#closed) throw new ConnectionError('the client is closed', { code: 'CLOSED', sent: false })
    const key = JSON.stringify(tls)
    if (this.#pools?.key === key) return this.#pools
    void this.#pools?.requests.close()
    void this.#pools?.streams.close()
    const connect = {
      ...tls,
      keepAlive: true,
      keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
      timeout: CONNECT_TIMEOUT_MS,
    }
    const { proxyUrl } = this.#options.access
    const make = (connections: number | null): Dispatcher => {
      const common = { connections, pipelining: 1, keepAliveTimeout: KEEP_ALIVE_MS, allowH2: false }
      return proxyUrl === undefined
        ? new Agent({ ...common, connect })
        : new ProxyAgent({ ...common, uri: proxyUrl, requestTls: connect })
    }
    this.#pools = { key, requests: make(this.#options.connections ?? CONNECTIONS), streams: make(null) }
    return this.#pools
  }

  #refusal(status: number, headers: Headers, text: string): ApiError {
    // A token may have been rotated a moment ago.
    if (status === 401) this.#credentials = undefined
    const retryAfter = Number(headerValues(headers['retry-after'])[0])
    return new ApiError(status, parseStatus(text), Number.isFinite(retryAfter) ? retryAfter : undefined)
  }

  #count({ method, verb }: HttpRequest, code: string, startMs: number): void {
    const { requests, requestSeconds } = this.#options.metrics
    requests.inc({ code, method, host: this.host })
    requestSeconds.observe({ verb, host: this.host }, (this.#clock.monotonicMs() - startMs) / 1000)
  }
}

type Headers = Readonly<Record<string, string | string[] | undefined>>

/** A timer and a caller's signal as one signal that leaves nothing behind on the caller's. */
class Deadline implements Disposable {
  readonly #aborter = new AbortController()
  readonly #caller: AbortSignal | undefined
  readonly #onAbort = (): void => this.#aborter.abort(this.#caller?.reason)
  readonly #timer: NodeJS.Timeout
  expired = false

  constructor(ms: number, caller: AbortSignal | undefined) {
    this.#caller = caller
    if (caller?.aborted === true) this.#onAbort()
    caller?.addEventListener('abort', this.#onAbort, { once: true })
    this.#timer = setTimeout(() => {
      this.expired = true
      this.#aborter.abort()
    }, ms)
  }

  get signal(): AbortSignal {
    return this.#aborter.signal
  }

  clearTimer(): void {
    clearTimeout(this.#timer)
  }

  [Symbol.dispose](): void {
    this.clearTimer()
    this.#caller?.removeEventListener('abort', this.#onAbort)
  }
}

async function* chunksOf(
  body: Dispatcher.ResponseData['body'],
  request: HttpRequest,
  deadline: Deadline,
): AsyncGenerator<Buffer> {
  try {
    for await (const chunk of body) yield chunk as Buffer
  } catch (error) {
    throw toFailure(error, request, deadline)
  } finally {
    deadline[Symbol.dispose]()
    body.destroy()
  }
}

async function readText(body: Dispatcher.ResponseData['body'], maxBytes: number): Promise<string> {
  const chunks: Buffer[] = []
  let lengthBytes = 0
  for await (const chunk of body as AsyncIterable<Buffer>) {
    lengthBytes += chunk.length
    if (lengthBytes > maxBytes) {
      // Leaving the loop destroys the body, and with it the connection.
      throw new ConnectionError(`the answer is longer than ${maxBytes} bytes`, { code: 'BODY_TOO_LARGE', sent: true })
    }
    chunks.push(chunk)
  }
  return Buffer.concat(chunks, lengthBytes).toString()
}

function toFailure(error: unknown, { method, path, timeoutMs, signal }: HttpRequest, deadline: Deadline): unknown {
  if (error instanceof ApiError || error instanceof ConnectionError) return error
  if (signal?.aborted === true) return signal.reason
  const what = `${method} ${path.split('?')[0] ?? path}`
  if (deadline.expired) {
    return new ConnectionError(`${what} took longer than ${timeoutMs} ms`, { code: 'TIMEOUT', sent: true })
  }
  const code = codeOf(error)
  const stalled = code === 'UND_ERR_BODY_TIMEOUT'
  const message = stalled ? 'the server stopped sending data' : messageOf(error)
  return new ConnectionError(`${what} failed: ${message}`, {
    code: stalled ? 'STALLED' : code,
    sent: !neverConnected(error),
    cause: error,
  })
}

/**
 * Whether there was no connection that the request could have been sent over. The code alone does not say it: a connection
 * that is in use ends with ETIMEDOUT or EHOSTUNREACH as well.
 */
export function neverConnected(error: unknown): boolean {
  // One for each address of the server.
  if (error instanceof AggregateError) return error.errors.every(neverConnected)
  if (!(error instanceof Error)) return false
  const { code, syscall } = error as NodeJS.ErrnoException
  return code === 'UND_ERR_CONNECT_TIMEOUT' || syscall === 'connect' || syscall === 'getaddrinfo'
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : 'UNKNOWN'
}

/** The failure of an answer that is not what the API server sends. */
export function unexpectedContent(what: string): ConnectionError {
  return new ConnectionError(`the answer is not JSON but ${JSON.stringify(what.slice(0, 100))}`, {
    code: 'UNEXPECTED_CONTENT',
    sent: true,
  })
}

function parseStatus(text: string): Partial<StatusBody> {
  try {
    const body = JSON.parse(text) as Partial<StatusBody> | null
    if (body?.kind === 'Status') return body
  } catch {
    // A proxy's page, or API priority and fairness' plain sentence.
  }
  return { message: text.trim().slice(0, 200) }
}

function headerValues(value: string | string[] | undefined): readonly string[] {
  if (value === undefined) return []
  return typeof value === 'string' ? [value] : value
}

/** Wait before try `attempt` + 1 (0 = the first repetition) after `error`, in ms; undefined = it must not be repeated. */
export function retryDelayMs(
  error: unknown,
  attempt: number,
  { idempotent, random }: { idempotent: boolean; random: number },
): number | undefined {
  const wait = backoffMs(attempt, { baseMs: 100, maxMs: 5_000 }, random)
  if (error instanceof ConnectionError) {
    if (error.code === 'BODY_TOO_LARGE' || error.code === 'CLOSED') return undefined
    return idempotent || !error.sent ? wait : undefined
  }
  if (!(error instanceof ApiError)) return undefined
  // The server answers 429 before it looks at the request, 401 as well; other failures may come after the deed.
  const untouched = error.status === 429 || (error.status === 401 && attempt === 0)
  const failed = error.status >= 500 && error.status !== 501
  if (!untouched && !(failed && idempotent)) return undefined
  return Math.max(wait, (error.retryAfterSeconds ?? 0) * 1000)
}
