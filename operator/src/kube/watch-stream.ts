// SPDX-License-Identifier: Apache-2.0
// A watch's bytes as events: one JSON object a line. Lines are cut from the bytes and parsed one by one, with pauses for
// the rest of the program, so that ten thousand objects at once do not hold it up.

import { setImmediate as nextTurn } from 'node:timers/promises'
import { ApiError, ConnectionError } from './errors.ts'
import type { StatusBody } from './errors.ts'
import { textWithoutManagedFields } from './managed-fields.ts'
import type { KubeObject } from './objects.ts'

/** What a watch tells (metav1.WatchEvent), without ERROR, which is thrown. */
export interface WatchEvent<T extends KubeObject> {
  type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'
  object: T
}

/** Longest line, in bytes. etcd takes objects of 1.5 MiB; JSON may need more for the same. */
const MAX_LINE_BYTES = 16 * 1024 * 1024
/** Work without a pause, in ms. */
const SLICE_MS = 8
const NEWLINE = 0x0a

/**
 * Events of the chunks of a watch. Their objects come without `managedFields`.
 * @throws {ApiError} on an ERROR event, 410 among them
 * @throws {ConnectionError} TRUNCATED where a line is cut or cannot be read
 */
export async function* watchEvents<T extends KubeObject>(chunks: AsyncIterable<Buffer>): AsyncGenerator<WatchEvent<T>> {
  const slice = new Slice()
  let rest: Buffer[] = []
  let restBytes = 0
  for await (const chunk of chunks) {
    let start = 0
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      const line = restBytes === 0 ? chunk.subarray(start, end) : Buffer.concat([...rest, chunk.subarray(start, end)])
      rest = []
      restBytes = 0
      start = end + 1
      if (line.length > 0) yield toEvent<T>(line)
      await slice.pauseWhenLong()
    }
    if (start === chunk.length) continue
    rest.push(chunk.subarray(start))
    restBytes += chunk.length - start
    if (restBytes > MAX_LINE_BYTES) throw truncated(`a line is longer than ${MAX_LINE_BYTES} bytes`)
  }
  if (restBytes > 0) throw truncated('the last line is incomplete')
}

/** Lets the rest of the program run after every few milliseconds of work. */
export class Slice {
  #startMs: number = performance.now()

  /** Waits one turn of the event loop where the work has gone on for too long. */
  async pauseWhenLong(): Promise<void> {
    if (performance.now() - this.#startMs < SLICE_MS) return
    await nextTurn()
    this.#startMs = performance.now()
  }
}

function toEvent<T extends KubeObject>(line: Buffer): WatchEvent<T> {
  let event: { type?: string; object?: unknown }
  try {
    event = JSON.parse(textWithoutManagedFields(line)) as { type?: string; object?: unknown }
  } catch (error) {
    throw truncated('a line is not JSON', error)
  }
  const { type, object } = event
  if (typeof object !== 'object' || object === null) throw truncated('an event has no object')
  if (type === 'ERROR') {
    const status = object as Partial<StatusBody>
    throw new ApiError(status.code ?? 500, status)
  }
  if (type !== 'ADDED' && type !== 'MODIFIED' && type !== 'DELETED' && type !== 'BOOKMARK') {
    throw truncated(`an event is of the type ${JSON.stringify(type)}`)
  }
  if (typeof (object as Partial<T>).metadata !== 'object') throw truncated('an object has no metadata')
  return { type, object: object as T }
}

function truncated(what: string, cause?: unknown): ConnectionError {
  return new ConnectionError(`the watch cannot be read: ${what}`, { code: 'TRUNCATED', sent: true, cause })
}
