// SPDX-License-Identifier: Apache-2.0
// Reads a request body up to a size limit.

import type { IncomingMessage } from 'node:http'
import { NestriError } from '@nestri/protocol'

/**
 * The body as text.
 * @param limit most bytes
 * @throws {NestriError} ERR_MESSAGE_SIZE, and the rest is not kept; ERR_MESSAGE_FORMAT where its end does not come
 */
export async function readBody(request: IncomingMessage, limit: number): Promise<string> {
  const chunks: Buffer[] = []
  let size = 0
  request.on('data', (chunk: Buffer) => {
    size += chunk.length
    if (size <= limit) chunks.push(chunk)
  })
  await new Promise<void>((resolve, reject) => {
    // Whoever leaves in the middle of it is no failure of ours, however the end of the connection is told.
    const cut = (): void => reject(new NestriError('ERR_MESSAGE_FORMAT', { detail: 'the body is incomplete' }))
    request.once('end', resolve)
    request.once('error', cut)
    request.once('close', cut)
  })
  if (size > limit) throw new NestriError('ERR_MESSAGE_SIZE', { size, limit })
  return Buffer.concat(chunks).toString('utf8')
}
