// SPDX-License-Identifier: Apache-2.0
// The two routes of testers' files: a session's collector sends them, and a host or a token for playtests gets one.

import { pipeline } from 'node:stream/promises'
import { NestriError } from '@nestri/protocol'
import { SESSION_ROOM } from '@nestri/protocol/library'
import type { CommandBody } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Context } from './context.ts'

/** A relay gives a silent request up after 15 s, and a cluster may need longer to attach the volume. */
const OPEN_WITHIN_MS = 10_000

/**
 * Returns the session whose collector calls. The token has 256 bits, so guesses need no limit.
 * @throws {NestriError} ERR_NOT_ALLOWED
 */
export async function authorizeCollector({ backend, exchange }: Context): Promise<string> {
  const [session = '', given = ''] = exchange.bearer.split('.')
  const token = SESSION_ROOM.test(session) ? await backend.filesToken?.(session) : undefined
  // Comparing hashes tells nothing about the token by its time.
  if (token === undefined || hashOf(token) !== hashOf(given))
    throw new NestriError('ERR_NOT_ALLOWED', { detail: "only a session's collector can add files to it" })
  return session
}

/** @throws {NestriError} ERR_NOT_ALLOWED or ERR_LIBRARY_STATE */
export async function addResultFiles(body: CommandBody<'add-result-files'>, context: Context): Promise<object> {
  const { results, fileUploads, now } = context
  const session = await authorizeCollector(context)
  // A portal that has just started may not have read its records.
  if (results.get(session) === undefined) await results.list()
  if (results.get(session) !== undefined) fileUploads.receive(session, body, now())
  return {}
}

/** A browser saves this type whatever the content, and the relay adds `nosniff` and a sandbox. */
export async function serveResultFile({ resultFiles, exchange, log }: Context, { searchParams }: URL): Promise<void> {
  const [session, name] = [searchParams.get('session') ?? '', searchParams.get('name') ?? '']
  await resultFiles.read({ session, name }, OPEN_WITHIN_MS, async (chunks, bytes) => {
    exchange.response.writeHead(200, { 'content-type': 'application/octet-stream', 'content-length': bytes })
    // The browser notices a short file by its length.
    await pipeline(chunks, exchange.response).catch((error: unknown) =>
      log.debug({ err: error }, 'download broken off'),
    )
  })
  exchange.target = `${name} of ${session}`
}
