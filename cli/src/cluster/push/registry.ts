// SPDX-License-Identifier: Apache-2.0
// The part of the OCI distribution protocol that a push needs: it asks for blobs, uploads them, and puts a manifest.

import { isDeepStrictEqual } from 'node:util'
import type { Environment } from '@nestri/protocol'
import { backoffMs, fileProblem, messageOf, pause } from '@nestri/runtime'
import { authorize, withQuery } from './authorization.ts'
import type { Login } from './credentials.ts'
import { HttpClient } from './http-client.ts'
import type { Reply, Request } from './http-client.ts'
import { DOCKER_HUB, isLoopback } from './reference.ts'
import type { Reference } from './reference.ts'
import { isRefusal, PassingError, passingErrorOf, quoteOf } from './refusals.ts'
import { Uploads } from './uploads.ts'

export interface Blob {
  /** For messages, with its size. */
  name: string
  digest: string
  size: number
  read: () => AsyncIterable<Buffer>
}

export interface RegistryOptions {
  reference: Reference
  /** Called if the registry asks for a login, and again if it refuses that one. */
  credentials: () => Promise<Login | undefined>
  allowsPlainHttp: boolean
  /** Names the proxy, if there is one. */
  env: Environment
  onRetry: (problem: string, waitMs: number) => void
  signal: AbortSignal
  clock?: Clock
}

interface Clock {
  nowMs: () => number
  pause: typeof pause
}

/** The registry does not let this user push. */
class RefusedError extends Error {}

/** About a minute in all, unless the registry asks for more. */
const RETRY = { attempts: 8, baseMs: 500, maxMs: 20_000 }
/** A pipeline should rather fail than wait for a limit that counts by the hour. */
const MAX_WAIT_MS = 15 * 60_000
const MAX_REDIRECTS = 10
/** The limits that registries document. An upload would meet them only at its end. */
const MAX_LAYER_GB: ReadonlyMap<string, number> = new Map([['ghcr.io', 10]])
const PASSING_CODES = /^(ECONNRESET|ECONNREFUSED|EPIPE|ETIMEDOUT|EAI_AGAIN|E(NET|HOST)UNREACH)$/
const NOT_TLS = /^(EPROTO|ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG))$/
const UNKNOWN_AUTHORITY = /SELF_SIGNED|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/
const NODE_ADVICE = /;.*--use-system-ca.*/

export class Registry implements Disposable {
  readonly #options: RegistryOptions
  readonly #client: HttpClient
  readonly #clock: Clock
  readonly #uploads: Uploads
  readonly #base: URL
  #login: Promise<Login | undefined> | undefined
  #challenge = ''
  #authorization: string | undefined
  /** A Retry-After holds for the other uploads too. */
  #notBeforeMs = 0

  constructor(options: RegistryOptions) {
    const { registry, repository } = options.reference
    this.#options = options
    this.#client = new HttpClient(options.env)
    this.#clock = options.clock ?? { nowMs: () => performance.timeOrigin + performance.now(), pause }
    this.#uploads = new Uploads(this.#clock.nowMs)
    this.#base = new URL(`https://${registry === DOCKER_HUB ? 'registry-1.docker.io' : registry}/v2/${repository}/`)
  }

  /** @throws if the registry is known to refuse a layer of this size. It sends nothing. */
  assertFits(name: string, bytes: number): void {
    const { host } = this.#base
    const maxGb = MAX_LAYER_GB.get(host) ?? Infinity
    if (bytes > maxGb * 1e9)
      throw new Error(`${name} exceeds the ${maxGb} GB that ${host} allows. Split the file, or use another registry`)
  }

  /** Finds out whether the registry speaks TLS. It does not retry, so that a wrong address fails at once. */
  async connect(): Promise<void> {
    const ping = async (): Promise<Reply> => await this.#send(new URL('/v2/', this.#base), { method: 'GET' })
    const reply = await ping().catch(async (error: Error) => {
      const { code = '' } = (error.cause ?? {}) as NodeJS.ErrnoException
      const lacksTls = NOT_TLS.test(code) || (code === 'ECONNREFUSED' && this.#base.port === '')
      if (lacksTls && this.#mayUsePlainHttp(this.#base)) {
        this.#base.href = `http://${this.#options.reference.registry}${this.#base.pathname}`
        return await ping()
      }
      throw NOT_TLS.test(code)
        ? new Error(`${this.#base.host} has no TLS. If you trust the network, add --plain-http`)
        : error
    })
    if (reply.status === 404) throw new Error(`${this.#base.host} is not a container registry`)
    this.#notBeforeMs =
      this.#clock.nowMs() + Math.min(MAX_WAIT_MS, passingErrorOf(reply, this.#clock.nowMs())?.waitMs ?? 0)
    // Logs in once, before the uploads would each do so.
    if (reply.status === 401)
      await this.#retry(async () => await this.#call(new URL('/v2/', this.#base), { method: 'GET' }))
  }

  /** Whether the registry has asked for a login, and we had one. */
  async hasLoggedIn(): Promise<boolean> {
    return (await this.#login) !== undefined
  }

  /** Uploads a blob, unless the repository has it. Returns whether it was uploaded. */
  async putBlob(blob: Blob): Promise<boolean> {
    const attempt = async (): Promise<boolean> => {
      if (await this.#has(blob.digest)) return false
      // The upload begins only in its turn, because its address and our token may expire during the wait.
      await this.#uploads.run(blob.name, async () => await this.#upload(blob))
      return true
    }
    return await this.#retry(attempt, `${blob.name}: `)
  }

  /** Moves the tag. A registry does that whole or not at all, and only if it has all the blobs. */
  async putManifest(mediaType: string, manifest: string): Promise<void> {
    const url = new URL(`manifests/${this.#options.reference.tag}`, this.#base)
    const put: Request = { method: 'PUT', headers: { 'content-type': mediaType }, body: manifest }
    await this.#retry(async () => await this.#expect(201, url, put))
  }

  [Symbol.dispose](): void {
    this.#client[Symbol.dispose]()
  }

  async #has(digest: string): Promise<boolean> {
    const { status, url } = await this.#call(new URL(`blobs/${digest}`, this.#base), { method: 'HEAD' })
    // A registry redirects to its object store only for a blob that it has, and may sign that address only for GET.
    const isInStore = url.origin !== this.#base.origin && !url.pathname.endsWith(`/blobs/${digest}`)
    return status === 200 || (status === 403 && isInStore)
  }

  async #upload({ digest, size, read }: Blob): Promise<void> {
    const begun = await this.#expect(202, new URL('blobs/uploads/', this.#base), { method: 'POST' })
    const target = withQuery(new URL(begun.header('location'), begun.url), { digest })
    const headers = { 'content-type': 'application/octet-stream', 'content-length': String(size) }
    await this.#expect(201, target, { method: 'PUT', headers, body: read })
  }

  #mayUsePlainHttp(url: URL): boolean {
    return this.#options.allowsPlainHttp || (isLoopback(url) && isLoopback(this.#base))
  }

  /** @param subject begins each message, except that of a refusal, which concerns the whole push */
  async #retry<T>(attempt: () => Promise<T>, subject = ''): Promise<T> {
    const { onRetry, signal } = this.#options
    const { nowMs, pause: wait } = this.#clock
    for (let count = 0; ; count++) {
      try {
        return await attempt()
      } catch (cause) {
        if (cause instanceof RefusedError || signal.aborted || fileProblem(cause) !== undefined) throw cause
        const problem = subject + messageOf(cause)
        if (!(cause instanceof PassingError) || count >= RETRY.attempts) throw new Error(problem, { cause })
        if (cause.waitMs > MAX_WAIT_MS)
          throw new Error(`${problem}. It asks you to wait ${Math.ceil(cause.waitMs / 60_000)} minutes`, { cause })
        this.#notBeforeMs = Math.max(this.#notBeforeMs, nowMs() + cause.waitMs)
        const waitMs = Math.max(cause.waitMs, backoffMs(count, RETRY))
        onRetry(problem, waitMs)
        await wait(waitMs, signal)
      }
    }
  }

  async #expect(wanted: number, url: URL, sent: Request): Promise<Reply> {
    const reply = await this.#call(url, sent)
    if (reply.status === wanted) return reply
    if (isRefusal(reply)) throw new RefusedError(await this.#explain(reply))
    const advice = reply.status === 413 ? '. Raise the size limit of the registry or its proxy, or split the file' : ''
    throw new Error(quoteOf(reply) + advice)
  }

  /** A 403 to a user who has logged in may mean anything, such as a full quota, so it gets no advice. */
  async #explain(refusal: Reply): Promise<string> {
    const { registry, repository } = this.#options.reference
    const problem = `${registry} refuses a push to ${repository} (${quoteOf(refusal)})`
    const { source } = (await (this.#login ??= this.#options.credentials())) ?? {}
    if (
      refusal.url.origin !== this.#base.origin &&
      refusal.url.pathname.startsWith('/v2/') &&
      refusal.header('www-authenticate') !== ''
    )
      return `${problem}. Your login does not follow a redirect, so push to ${refusal.url.host} itself`
    const advice = `Check the name, and run: docker login ${registry}`
    if (source === undefined)
      return refusal.status === 401 || this.#challenge !== '' ? `${problem}. ${advice}` : problem
    return `${problem}. The credentials came from ${source}${refusal.status === 401 ? `. ${advice}` : ''}`
  }

  /**
   * Sends a request, and renews our token and then our credentials if they are refused.
   * @throws {PassingError} if the registry or its token service is busy
   */
  async #call(url: URL, sent: Request): Promise<Reply> {
    const isOwn = url.origin === this.#base.origin
    let login = this.#login
    let reply = await this.#sendAuthorized(url, sent)
    if (isOwn && reply.status === 401 && reply.url.origin === url.origin) {
      this.#challenge = reply.header('www-authenticate')
      login = this.#login ??= this.#options.credentials()
      reply = (await this.#sendAfterLogin(url, sent)) ?? reply
    }
    // The password of a helper expires, often after an hour. Registries then answer with 401 or with 403.
    if (isOwn && isRefusal(reply) && !(sent.method === 'HEAD' && reply.status === 403) && (await login) !== undefined) {
      if (this.#login === login) this.#login = this.#options.credentials()
      if (!isDeepStrictEqual(await login, await this.#login)) reply = (await this.#sendAfterLogin(url, sent)) ?? reply
    }
    const passing = passingErrorOf(reply, this.#clock.nowMs())
    if (passing !== undefined) throw passing
    return reply
  }

  /** The reply is the token service's if that gives no token. Undefined if we have nothing to log in with. */
  async #sendAfterLogin(url: URL, sent: Request): Promise<Reply | undefined> {
    const answer = await authorize({
      challenge: this.#challenge,
      repository: this.#options.reference.repository,
      credentials: await this.#login,
      send: async (...args) => await this.#send(...args),
    })
    if (typeof answer !== 'string') return answer
    this.#authorization = answer
    return await this.#sendAuthorized(url, sent)
  }

  async #sendAuthorized(url: URL, sent: Request): Promise<Reply> {
    const waitMs = this.#notBeforeMs - this.#clock.nowMs()
    if (waitMs > 0) await this.#clock.pause(waitMs, this.#options.signal)
    const authorization = url.origin === this.#base.origin ? this.#authorization : undefined
    return await this.#send(url, { ...sent, headers: { ...sent.headers, ...(authorization && { authorization }) } })
  }

  /** Follows redirects with the same method and body. Only the first origin gets the authorization. */
  async #send(first: URL, sent: Request): Promise<Reply> {
    const { authorization: _own, ...headers } = sent.headers ?? {}
    let url = first
    for (let count = 0; count <= MAX_REDIRECTS; count++) {
      const reply = await this.#sendOnce(url, url.origin === first.origin ? sent : { ...sent, headers })
      const isRedirect =
        [301, 302, 307, 308].includes(reply.status) || (reply.status === 303 && ['GET', 'HEAD'].includes(sent.method))
      const next = isRedirect && reply.header('location') !== '' ? URL.parse(reply.header('location'), url.href) : null
      if (next === null || (sent.isSecret === true && next.origin !== first.origin)) return reply
      url = next
    }
    throw new Error(`${first.host} redirects more than ${MAX_REDIRECTS} times`)
  }

  async #sendOnce(url: URL, sent: Request): Promise<Reply> {
    if (url.protocol !== 'https:' && !this.#mayUsePlainHttp(url))
      throw new Error(
        `the registry leads to ${url.origin}, which has no TLS. If you trust the network, add --plain-http`,
      )
    const { signal } = this.#options
    try {
      return await this.#client.send(url, sent, signal)
    } catch (cause) {
      const { code, path } = cause as NodeJS.ErrnoException
      // Errors of the body's files pass through here too.
      if (signal.aborted || code === undefined || path !== undefined) throw cause
      const problem = `the connection to ${url.host} has failed: ${messageOf(cause).replace(NODE_ADVICE, '') || code}`
      if (UNKNOWN_AUTHORITY.test(code))
        throw new Error(`${problem}. Add its CA to the system, or name that file in NODE_EXTRA_CA_CERTS`, { cause })
      if (!PASSING_CODES.test(code)) throw new Error(problem, { cause })
      throw Object.assign(new PassingError(problem, { cause }), { isCut: ['ECONNRESET', 'EPIPE'].includes(code) })
    }
  }
}
