// SPDX-License-Identifier: Apache-2.0
// `operator scan`: serves one volume to the operator. `POST /scan` lists its ROMs, and `GET /cover?rom=PATH` shrinks a cover.

import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as wait } from 'node:timers/promises'
import { scanRequest, scanVolume } from '@nestri/collections'
import type { VolumeScan } from '@nestri/collections'
import { hashOf, messageOf, untilAborted } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'
import { SCANNER_PORT } from '../api/collection.ts'
import { smallCover, withUsableCovers } from './covers.ts'

/** After this time the answer is 202, so that a slow volume never holds up the operator. */
const ANSWER_MS = 3_000
/** Changed permissions and overwritten images show only in a full scan. */
const FULL_SCAN_MS = 10 * 60_000

export interface ScannerOptions {
  volume: string
  tokenHash: string
  /** Undefined = all. */
  address?: string | undefined
  signal: AbortSignal
  log: Logger
}

interface Result extends Omit<VolumeScan, 'listing'> {
  request: string
  body: string
  etag: string
  atMs: number
}

/** Serves the holder of the token until the signal aborts. */
export async function serveScanner({ volume, tokenHash, address, signal, log }: ScannerOptions): Promise<void> {
  const scanner = new Scanner(volume)
  await using server = createServer((incoming, response) => {
    if (hashOf(incoming.headers.authorization?.replace('Bearer ', '') ?? '') !== tokenHash)
      return void response.writeHead(401, { connection: 'close' }).end('wrong token')
    scanner.answer(incoming, response).catch((error: unknown) => {
      log.warn({ err: error }, 'cannot read the volume')
      response.writeHead(503).end(messageOf(error))
    })
  })
  await once(server.listen(SCANNER_PORT, address), 'listening')
  await untilAborted(signal)
  server.closeAllConnections()
}

class Scanner {
  readonly #volume: string
  #last: Result | undefined
  /** It stays until a request has taken its result. */
  #running: Promise<Result | Error> | undefined

  constructor(volume: string) {
    this.#volume = volume
  }

  async answer(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(incoming.url ?? '', 'http://scanner')
    if (pathname === '/cover') {
      const file = this.#last?.covers.get(searchParams.get('rom') ?? '')
      if (file === undefined) throw new Error('the last scan has not found this cover')
      return void response.end(await smallCover(file))
    }
    const result = await this.#scan(await text(incoming))
    if (result === undefined) response.writeHead(202).end()
    else if (result.etag === incoming.headers['if-none-match']) response.writeHead(304).end()
    else response.writeHead(200, { etag: result.etag }).end(result.body)
  }

  async #scan(request: string): Promise<Result | undefined> {
    this.#running ??= this.#refresh(request).catch((error: unknown) => new Error(messageOf(error)))
    const result = await Promise.race([this.#running, wait(ANSWER_MS, undefined, { ref: false })])
    if (result === undefined) return undefined
    this.#running = undefined
    if (result instanceof Error) throw result
    this.#last = result
    return result.request === request ? result : undefined
  }

  async #refresh(request: string): Promise<Result> {
    const last = this.#last
    if (last?.request === request && performance.now() - last.atMs < FULL_SCAN_MS && !(await last.hasChanged()))
      return last
    const asked = v.parse(scanRequest, JSON.parse(request))
    const { listing, ...scan } = withUsableCovers(await scanVolume(this.#volume, asked, last))
    const body = JSON.stringify(listing)
    return { ...scan, request, body, etag: `"${hash('sha256', body)}"`, atMs: performance.now() }
  }
}
