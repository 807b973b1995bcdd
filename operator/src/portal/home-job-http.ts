// SPDX-License-Identifier: Apache-2.0
// Both ends of the connection from the portal to a job's pod: `PUT /file`, `POST /job` and `GET /file`, with the job's
// token. The pod reads a game's files, so the portal trusts it no more than it trusts the portal.

import { once } from 'node:events'
import { createReadStream, createWriteStream } from 'node:fs'
import { mkdtempDisposable, rm } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hostname, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { finished, pipeline } from 'node:stream/promises'
import { keepingReserve, lockHome, onlyLooks, runHomeJob, scopeOf, volumePlaces } from '@nestri/homes'
import type { HomeJobRun } from '@nestri/portal'
import { NestriError } from '@nestri/protocol'
import { HIGHEST_SAVES_LIMITS, homeJob, homeJobResult, maxArchiveBytes, SAVES_LIMITS } from '@nestri/protocol/library'
import type { HomeJob, HomeJobResult, SavesLimits } from '@nestri/protocol/library'
import { readLimited } from '@nestri/room'
import { hashOf, messageOf, untilAborted } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'

const MAX_JSON_BYTES = 4 * 1024 * 1024
/** The lock of a lost node expires after 60 s. */
const LOCK_WAIT_MS = 75_000
/** A pod whose portal has died gives the home back to the rooms after this time. */
const IDLE_MS = 60_000
const CONNECT_MS = 15_000
const STATUS = { ok: 200, unauthorized: 401, refused: 409 }

export interface HomeServerOptions {
  home: string
  tokenHash: string
  listen: { port: number; host?: string }
  onListening?: (port: number) => void
  signal: AbortSignal
  log: Logger
}

/** Serves the holder of the token until the signal aborts, or until they stay away. */
export async function serveHome(options: HomeServerOptions): Promise<void> {
  const { tokenHash, signal, log } = options
  await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-job-'))
  const running = new Set<Promise<void>>()
  const idle = Promise.withResolvers<void>()
  using timer = setTimeout(() => running.size === 0 && idle.resolve(), IDLE_MS)
  // A large upload takes longer than Node's default of five minutes. The pod's deadline bounds it.
  await using server = createServer({ requestTimeout: 0 }, (incoming, response) => {
    if (hashOf(incoming.headers.authorization?.replace('Bearer ', '') ?? '') !== tokenHash)
      return void response.writeHead(STATUS.unauthorized, { connection: 'close' }).end('wrong token')
    const work = answer(incoming, response, join(folder.path, 'file'), options)
      .catch((error: unknown) => {
        log.warn({ err: error }, 'job failed')
        if (!response.headersSent) response.writeHead(STATUS.refused).end(messageOf(error))
      })
      .finally(() => running.delete(work) && timer.refresh())
    running.add(work)
  })
  await once(server.listen(options.listen), 'listening')
  options.onListening?.((server.address() as AddressInfo).port)
  await Promise.race([idle.promise, untilAborted(signal)])
  server.closeAllConnections()
  await Promise.all(running)
}

async function answer(
  incoming: IncomingMessage,
  response: ServerResponse,
  file: string,
  options: HomeServerOptions,
): Promise<void> {
  const route = `${incoming.method} ${incoming.url}`
  if (route === 'GET /file') return await pipeline(createReadStream(file), response)
  if (route === 'PUT /file') await receiveUpload(incoming, file)
  else if (route === 'POST /job') {
    const job = v.parse(homeJob, await json(bounded(incoming, MAX_JSON_BYTES)))
    response.write(JSON.stringify(await runLocked(job, file, options)))
  } else throw new Error('unknown route')
  response.end()
}

async function runLocked(job: HomeJob, file: string, { home, signal, log }: HomeServerOptions): Promise<HomeJobResult> {
  if (onlyLooks(job)) return await runHomeJob(volumePlaces(home), job, file, signal)
  await using lock = await lockHome({
    folder: home,
    claim: { room: 'saved-games', host: hostname(), scope: await scopeOf(home), mark: crypto.randomUUID() },
    waitMs: LOCK_WAIT_MS,
    onWait: (holder) => log.info({ holder }, 'waiting for the home'),
    path: '/usr/bin:/bin',
    signal,
  })
  return await runHomeJob(volumePlaces(home), job, file, AbortSignal.any([signal, lock.lost]))
}

/**
 * Has a pod run a job, and moves its file there or back.
 * @throws {NestriError} the pod's refusal; the connection's error
 */
export async function callHome(
  { token, ...address }: { host: string; port: number; token: string },
  { job, file, signal }: Pick<HomeJobRun, 'job' | 'file' | 'signal'>,
): Promise<HomeJobResult> {
  const call = async (
    method: string,
    path: string,
    body: Iterable<string> | AsyncIterable<Buffer>,
  ): Promise<IncomingMessage> => {
    const outgoing = request({
      ...address,
      method,
      path,
      signal,
      agent: false,
      timeout: CONNECT_MS,
      headers: { authorization: `Bearer ${token}` },
    })
    outgoing.on(
      'timeout',
      () => outgoing.socket?.connecting && outgoing.destroy(new Error('no connection; a network policy may block it')),
    )
    const [[response]] = await Promise.all([
      once(outgoing, 'response') as Promise<[IncomingMessage]>,
      pipeline(body, outgoing),
    ])
    if (response.statusCode !== STATUS.ok)
      throw new NestriError('ERR_LIBRARY_STATE', { detail: await readLimited(response) })
    return response
  }
  if (job.kind.startsWith('upload')) (await call('PUT', '/file', createReadStream(file))).resume()
  const result = v.parse(
    homeJobResult,
    await json(bounded(await call('POST', '/job', [JSON.stringify(job)]), MAX_JSON_BYTES)),
  )
  if (job.kind === 'download') await receive(await call('GET', '/file', []), file, job.limits ?? SAVES_LIMITS)
  return result
}

/** The portal has applied the library's limit. It reads a refusal only after it has sent everything. */
async function receiveUpload(incoming: IncomingMessage, file: string): Promise<void> {
  try {
    await receive(incoming.iterator({ destroyOnReturn: false }), file, HIGHEST_SAVES_LIMITS)
  } catch (error) {
    await rm(file, { force: true })
    await finished(incoming.resume())
    throw error
  }
}

async function receive(chunks: AsyncIterable<Buffer>, file: string, limits: SavesLimits): Promise<void> {
  await pipeline(
    keepingReserve(bounded(chunks, maxArchiveBytes(limits)), dirname(file)),
    createWriteStream(file, { mode: 0o600 }),
  )
}

async function* bounded(chunks: AsyncIterable<Buffer>, limit: number): AsyncGenerator<Buffer> {
  let size = 0
  for await (const chunk of chunks) {
    if ((size += chunk.length) > limit) throw new NestriError('ERR_MESSAGE_SIZE', { size, limit })
    yield chunk
  }
}
