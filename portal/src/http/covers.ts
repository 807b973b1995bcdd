// SPDX-License-Identifier: Apache-2.0
// Serves covers. The type comes from the content, so that no file can be a page or a script at our origin.

import { NestriError } from '@nestri/protocol'
import { MAX_COVER_BYTES } from '@nestri/protocol/library'
import { isHost } from '../core/devices.ts'
import { maySee } from '../core/people.ts'
import { currentCaller } from './context.ts'
import type { Context } from './context.ts'

/** The first bytes, in hexadecimal. */
const SIGNATURES = { 'image/png': /^89504e470d0a1a0a/, 'image/jpeg': /^ffd8ff/, 'image/webp': /^52494646.{8}57454250/ }

/** The media type, if a cover may have it. */
export function coverType(bytes: Uint8Array): string | undefined {
  const start = Buffer.from(bytes.subarray(0, 12)).toString('hex')
  return Object.entries(SIGNATURES).find(([, pattern]) => pattern.test(start))?.[0]
}

export async function serveCover(context: Context, id: string): Promise<void> {
  const { library, backend, exchange } = context
  const caller = currentCaller(context)
  const game = library.facts().games.get(id)
  if (game === undefined || !(isHost(caller) || maySee(library.state.accounts, caller.person, game)))
    throw new NestriError('ERR_NO_GAME')
  const bytes = (await backend.cover(id)) ?? new Uint8Array()
  const type = coverType(bytes)
  if (type === undefined || bytes.length > MAX_COVER_BYTES) exchange.response.writeHead(204).end()
  else
    exchange.response
      .writeHead(200, {
        'content-type': type,
        'content-length': bytes.length,
        'cache-control': 'private, max-age=3600',
      })
      .end(bytes)
}
