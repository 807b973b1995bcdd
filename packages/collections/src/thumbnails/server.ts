// SPDX-License-Identifier: Apache-2.0
// The client of a thumbnail server: a web server with `SYSTEM/KIND/NAME.png` and a listing for each folder. It makes one
// request at a time, and limits their rate, duration and size. Nothing that the server sends is trusted.

import { unescape } from 'node:querystring'
import { setTimeout as wait } from 'node:timers/promises'
import { MAX_COVER_BYTES } from '@nestri/protocol/library'
import { messageOf, printable } from '@nestri/runtime'
import { pngProblem } from './png.ts'

const MIB = 2 ** 20
const MAX_LISTING_BYTES = 32 * MIB
const MAX_REDIRECTS = 3
const MAX_RETRIES = 2
const MAX_RETRY_SECONDS = 60
const REDIRECTS = [301, 302, 303, 307, 308]

export interface Pace {
  /** From the start of one request to the start of the next. */
  intervalMs: number
  /** For one whole answer. */
  timeoutMs: number
  /** After a busy server has named no time of its own. */
  retryMs: number
}

const USUAL_PACE: Pace = { intervalMs: 200, timeoutMs: 60_000, retryMs: 5_000 }

/**
 * `missing` and `forbidden` are HTTP 404 and 403. A `busy` server wants no more requests for now. A `bad-image` arrived
 * as the server has it, so asking again is of no use.
 */
type Fault = 'missing' | 'forbidden' | 'busy' | 'bad-image' | 'other'
const FAULTS: Readonly<Record<number, Fault>> = { 403: 'forbidden', 404: 'missing', 429: 'busy', 503: 'busy' }

/** The message follows "the server". */
export class ServerError extends Error {
  override readonly name = 'ServerError'
  readonly fault: Fault

  constructor(message: string, fault: Fault = 'other') {
    super(message)
    this.fault = fault
  }
}

type Answer = Buffer | { status: number; headers: Headers }

export class ThumbnailServer {
  readonly #base: string
  readonly #signal: AbortSignal
  readonly #pace: Pace
  #nextAtMs = 0

  /** @param signal makes every method reject with its reason */
  constructor(url: string, signal: AbortSignal, pace: Pace = USUAL_PACE) {
    this.#base = url.replace(/\/+$/, '')
    this.#signal = signal
    this.#pace = pace
  }

  /**
   * The names of a folder's images, without `.png`. None if the folder is missing or is not listed.
   * @throws {ServerError}
   */
  async list(system: string, kind: string): Promise<string[]> {
    try {
      return namesIn((await this.#get([system, kind, ''], MAX_LISTING_BYTES)).toString())
    } catch (error) {
      if (error instanceof ServerError && ['missing', 'forbidden'].includes(error.fault)) return []
      throw error
    }
  }

  /**
   * A whole PNG image, or undefined if the server has none of that name.
   * @throws {ServerError}
   */
  async image(system: string, kind: string, name: string): Promise<Buffer | undefined> {
    try {
      const bytes = await this.#get([system, kind, `${name}.png`], MAX_COVER_BYTES)
      const problem = await pngProblem(bytes)
      if (problem !== undefined) throw new ServerError(`sent ${problem}`, 'bad-image')
      return bytes
    } catch (error) {
      if (error instanceof ServerError && error.fault === 'missing') return undefined
      throw error
    }
  }

  async #get(path: readonly string[], maxBytes: number): Promise<Buffer> {
    let url = new URL([this.#base, ...path.map((name) => encodeURIComponent(name.toWellFormed()))].join('/'))
    for (let redirects = 0, retries = 0; ;) {
      const answer = await this.#request(url, maxBytes)
      if (Buffer.isBuffer(answer)) return answer
      const { status, headers } = answer
      const retryMs = Number(headers.get('retry-after')) * 1_000 || this.#pace.retryMs
      if (REDIRECTS.includes(status)) {
        if (++redirects > MAX_REDIRECTS) throw new ServerError('redirected too often')
        url = redirectTarget(url, headers.get('location'))
      } else if (FAULTS[status] === 'busy' && ++retries <= MAX_RETRIES && retryMs <= MAX_RETRY_SECONDS * 1_000) {
        this.#nextAtMs = Math.max(this.#nextAtMs, performance.now() + retryMs)
      } else {
        throw new ServerError(`${FAULTS[status] === 'busy' ? 'is busy' : 'refused'} (HTTP ${status})`, FAULTS[status])
      }
    }
  }

  async #request(url: URL, maxBytes: number): Promise<Answer> {
    const { intervalMs, timeoutMs } = this.#pace
    await wait(Math.max(0, this.#nextAtMs - performance.now()), undefined, { signal: this.#signal })
    this.#nextAtMs = performance.now() + intervalMs
    const late = AbortSignal.timeout(timeoutMs)
    try {
      const signal = AbortSignal.any([this.#signal, late])
      const { status, headers, body } = await fetch(url, {
        redirect: 'manual',
        signal,
        headers: { 'user-agent': 'nestri' },
      })
      if (status === 200 && body !== null) return await readAtMost(body, maxBytes)
      await body?.cancel()
      return { status, headers }
    } catch (error) {
      this.#signal.throwIfAborted()
      if (error instanceof ServerError) throw error
      if (late.aborted) throw new ServerError(`did not answer within ${timeoutMs / 1_000} s`)
      const cause = ((error as Error).cause ?? error) as NodeJS.ErrnoException
      throw new ServerError(`gave no complete answer (${printable(messageOf(cause) || `${cause.code}`).slice(0, 200)})`)
    }
  }
}

/** A server must not send this machine to any other, such as one in its own network. It may only add HTTPS. */
function redirectTarget(from: URL, location: string | null): URL {
  const to = location === null ? null : URL.parse(location, from.href)
  if (to?.origin === from.origin || to?.origin === `https://${from.host}`) return to
  throw new ServerError('redirected to another server')
}

/** Counts the bytes after decompression, whatever the headers claim. */
async function readAtMost(body: AsyncIterable<Uint8Array>, maxBytes: number): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let totalBytes = 0
  for await (const chunk of body) {
    totalBytes += chunk.length
    if (totalBytes > maxBytes) throw new ServerError(`sent more than ${maxBytes / MIB} MiB`, 'bad-image')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/** Reads the listings of Apache, nginx and the like. A link counts only by its last name. */
function namesIn(html: string): string[] {
  const names = new Set<string>()
  for (const [, link = ''] of html.matchAll(/href="([^"]{1,2000})\.png"/g)) {
    const name = unescape(
      link
        .slice(link.lastIndexOf('/') + 1)
        .replaceAll(/&#(39|x27);/g, "'")
        .replaceAll('&amp;', '&'),
    )
    if (/^[^/\\]{1,255}$/.test(name)) names.add(name)
  }
  return [...names]
}
