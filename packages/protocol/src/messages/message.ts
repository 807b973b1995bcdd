// SPDX-License-Identifier: Apache-2.0
// Reading and writing of JSON messages at a socket: size first, then JSON, then the schema. Nothing that arrives throws.

import * as v from 'valibot'
import { NestriError } from '../errors/errors.ts'
import { MAX_MESSAGE_BYTES, MAX_ROOM_CHARS, MAX_SDP_CHARS, MAX_TOKEN_CHARS } from './limits.ts'

/** A room's name: what NestriRoom calls it, on a cluster `<namespace>.<name>`. */
export const roomName = v.pipe(
  v.string(),
  v.maxLength(MAX_ROOM_CHARS),
  v.regex(/^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$/, 'is not a room name'),
)
export const sdp = v.pipe(v.string(), v.maxLength(MAX_SDP_CHARS))
export const token = v.pipe(v.string(), v.maxLength(MAX_TOKEN_CHARS))
export const counter = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
/** Free text that is only shown or logged. */
export const text = v.pipe(v.string(), v.maxLength(500))
export const shortText = v.pipe(v.string(), v.maxLength(100))
/** Longest name that people give themselves, in UTF-16 units. */
export const MAX_NAME_CHARS = 32
/** What people call themselves: any script and emoji, but nothing that changes how the text around it reads. */
export const chosenName = v.pipe(
  v.string(),
  v.nonEmpty('must not be empty'),
  v.maxLength(MAX_NAME_CHARS, `must have at most ${MAX_NAME_CHARS} characters`),
  v.regex(/^(?:[^\p{C}]|\u200C|\u200D)+$/u, 'must be text without control characters'),
)
/** A name as somebody types it. Text that is pasted from a right-to-left page brings direction marks. */
export const typedName = v.pipe(
  v.string(),
  v.transform((typed) => typed.replace(/\p{Bidi_Control}/gu, '').trim()),
  chosenName,
)
/** Where a relay is reached: scheme, host and port, nothing after them. It may stand in a header, so it is ASCII. */
export const origin = v.pipe(
  v.string(),
  v.maxLength(300),
  v.regex(/^(https?|wss?):\/\/[!"$-.0->@-~]+$/, 'is not an origin'),
)
/** A measured figure; senders round, receivers never trust. */
export const measure = v.pipe(v.number(), v.finite(), v.minValue(0), v.maxValue(1e12))

/** Whether `text` is where a relay may be reached. Whoever is told anything else cannot read the message that has it. */
export function isOrigin(text: string): boolean {
  return v.is(origin, text)
}

/**
 * Parses one message of a socket, or of another source with a `limit` of its own in characters.
 * @throws {NestriError} ERR_MESSAGE_SIZE, ERR_ROOM_NAME, or ERR_MESSAGE_FORMAT with the first problem and its path.
 */
export function parseMessage<const S extends v.GenericSchema>(
  schema: S,
  data: string,
  limit: number = MAX_MESSAGE_BYTES,
): v.InferOutput<S> {
  if (data.length > limit) throw new NestriError('ERR_MESSAGE_SIZE', { size: data.length, limit })
  let value: unknown
  try {
    value = JSON.parse(data)
  } catch {
    throw new NestriError('ERR_MESSAGE_FORMAT', { detail: 'it is not JSON' })
  }
  return checkMessage(schema, value)
}

/**
 * Checks a message that is an object already.
 * @throws {NestriError} ERR_ROOM_NAME, or ERR_MESSAGE_FORMAT with the first problem and its path.
 */
export function checkMessage<const S extends v.GenericSchema>(schema: S, value: unknown): v.InferOutput<S> {
  const result = v.safeParse(schema, value, { abortEarly: true })
  if (result.success) return result.output
  const [issue] = result.issues
  const path = v.getDotPath(issue) ?? 'message'
  if (path === 'room') throw new NestriError('ERR_ROOM_NAME', { room: String(issue.input).slice(0, MAX_ROOM_CHARS) })
  throw new NestriError('ERR_MESSAGE_FORMAT', { detail: `${path}: ${issue.message}`.slice(0, 200) })
}
