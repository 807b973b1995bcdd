// SPDX-License-Identifier: Apache-2.0
// Both ends of the connection from the portal to the pod that has the volume of testers' files.

import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { finished, pipeline } from 'node:stream/promises'
import { ResultFolder } from '@nestri/homes/results'
import type { ContentRange } from '@nestri/protocol/library'
import { readLimited } from '@nestri/room'
import { hashOf, logFailure, messageOf, untilAborted } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'

/** A connection that carries nothing for this long is given up. */
const SILENCE_MS = 60_000
const STATUS = { ok: 200, unauthorized: 401, missing: 404, refused: 409 }
const sessionList = v.array(v.string())

export interface ResultServerOptions {
  tokenHash: string
  listen: { port: number; host?: string }
  onListening?: (port: number) => void
  signal: AbortSignal
  log: Logger
}

/** Serves the holder of the token until the signal aborts. */
export async function serveResults(path: string, options: ResultServerOptions): Promise<void> {
  const { tokenHash, signal, log } = options
  const folder = new ResultFolder(path)
  await using server = createServer((incoming, response) => {
    if (hashOf(incoming.headers.authorization?.replace('Bearer ', '') ?? '') !== tokenHash)
      return void response.writeHead(STATUS.unauthorized, { connection: 'close' }).end('wrong token')
    answer(folder, incoming, response).catch(async (error: unknown) => {
      log.warn({ err: error }, 'request failed')
      // The portal reads a refusal only after it has sent everything.
      await logFailure(finished(incoming.resume()), 'the refused request has broken off')
      if (response.headersSent) response.destroy()
      else response.writeHead(STATUS.refused).end(messageOf(error))
    })
  })
  await once(server.listen(options.listen), 'listening')
  options.onListening?.((server.address() as AddressInfo).port)
  await untilAborted(signal)
  server.closeAllConnections()
}

async function answer(folder: ResultFolder, incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, searchParams } = new URL(incoming.url ?? '', 'http://pod')
  const session = pathname.slice(1)
  if (incoming.method === 'PUT') {
    await folder.put(session, () => incoming.iterator({ destroyOnReturn: false }))
    response.end()
  } else if (incoming.method === 'POST') {
    response.end(JSON.stringify(await folder.retain(v.parse(sessionList, await json(incoming)))))
  } else {
    const number = (name: string): number => Number(searchParams.get(name))
    const range = { session, start: number('start'), bytes: number('bytes'), allBytes: number('allBytes') }
    const isFound = await folder.read(range, async (chunks) => await pipeline(chunks, response))
    if (!isFound) response.writeHead(STATUS.missing).end()
  }
}

/** The pod has refused, so another attempt would fail too. */
export class ResultsRefusal extends Error {}

/** A `ResultFolder` in a pod. */
export class ResultsClient {
  readonly #pod: { host: string; port: number; token: string }

  constructor(pod: { host: string; port: number; token: string }) {
    this.#pod = pod
  }

  async put(session: string, content: () => AsyncIterable<Buffer>): Promise<void> {
    await finished((await this.#call('PUT', `/${session}`, content())).resume())
  }

  async read(range: ContentRange, use: (chunks: AsyncIterable<Buffer>) => Promise<void>): Promise<boolean> {
    const { session, start, bytes, allBytes } = range
    const response = await this.#call('GET', `/${session}?start=${start}&bytes=${bytes}&allBytes=${allBytes}`, [])
    try {
      if (response.statusCode === STATUS.ok) await use(response)
      return response.statusCode === STATUS.ok
    } finally {
      response.destroy()
    }
  }

  async retain(sessions: readonly string[]): Promise<string[]> {
    return v.parse(sessionList, await json(await this.#call('POST', '/', [JSON.stringify(sessions)])))
  }

  async #call(method: string, path: string, body: Iterable<string> | AsyncIterable<Buffer>): Promise<IncomingMessage> {
    const { token, ...address } = this.#pod
    const headers = { authorization: `Bearer ${token}` }
    const outgoing = request({ ...address, method, path, headers, agent: false, timeout: SILENCE_MS })
    outgoing.on('timeout', () => outgoing.destroy(new Error('their pod does not answer')))
    const answered = once(outgoing, 'response') as Promise<[IncomingMessage]>
    const [[response]] = await Promise.all([answered, pipeline(body, outgoing)])
    if (response.statusCode === STATUS.ok || (method === 'GET' && response.statusCode === STATUS.missing))
      return response
    const text = await readLimited(response)
    throw response.statusCode === STATUS.refused ? new ResultsRefusal(text) : new Error(text)
  }
}
