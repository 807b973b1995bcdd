// SPDX-License-Identifier: Apache-2.0
// The directory's gossip topics: encodes messages as JSON, and validates and counts them before they are forwarded.

import { MAX_MESSAGE_BYTES, parseMessage } from '@nestri/protocol'
import type { GenericSchema, InferOutput } from 'valibot'
import type { TopicHandler } from '../contract.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** A message as it is published. */
export function encodeUpdate(update: object): Uint8Array {
  return encoder.encode(JSON.stringify(update))
}

/**
 * Takes part in a topic.
 * @param allows whether a relay may send one more message now
 * @param take gets what others say; our own messages never come here
 */
export function topicOf<const S extends GenericSchema>(
  schema: S,
  self: string,
  allows: (relay: string) => boolean,
  take: (from: string, update: InferOutput<S>) => void,
): TopicHandler {
  // A message is checked just before it is taken, and parsing is most of the work.
  let last: { data: Uint8Array; update: InferOutput<S> | undefined } | undefined
  const read = (data: Uint8Array): InferOutput<S> | undefined => {
    if (last?.data !== data) last = { data, update: parse(schema, data) }
    return last.update
  }
  return {
    accepts: (from, data) => from === self || (allows(from) && read(data) !== undefined),
    onMessage: (from, data) => {
      const update = from === self ? undefined : read(data)
      last = undefined
      if (update !== undefined) take(from, update)
    },
  }
}

function parse<const S extends GenericSchema>(schema: S, data: Uint8Array): InferOutput<S> | undefined {
  if (data.length > MAX_MESSAGE_BYTES) return undefined
  try {
    return parseMessage(schema, decoder.decode(data))
  } catch {
    return undefined
  }
}
