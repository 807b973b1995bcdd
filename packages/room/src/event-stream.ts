// SPDX-License-Identifier: Apache-2.0
// Parses server-sent events (WHATWG HTML §9.2) with a limit on the size of one event.

import type * as Parser from 'eventsource-parser'

// The package has its own `source` export condition, which under our `--conditions=source` leads to TypeScript that Node
// refuses to run from node_modules. So its compiled entry point is imported by path.
const ENTRY = new URL('dist/index.js', import.meta.resolve('eventsource-parser/package.json'))
const { createParser } = (await import(ENTRY.href)) as typeof Parser

/**
 * Creates a parser for one connection.
 * @param onEvent gets an empty name if the event has none
 * @returns a function that takes the next chunk, and throws if an event exceeds `maxChars`
 */
export function createEventReader(
  onEvent: (name: string, data: string) => void,
  maxChars: number,
): (chunk: string) => void {
  const tooLong = (): never => {
    throw new Error(`an event is longer than ${maxChars} characters`)
  }
  const parser = createParser({
    // This limits only what is buffered between chunks, so an event that a chunk completes is checked as well.
    maxBufferSize: maxChars,
    onEvent: ({ event = '', data }) => (data.length > maxChars ? tooLong() : onEvent(event, data)),
    // Other errors are unknown fields, which the standard says to ignore.
    onError: ({ type }) => (type === 'max-buffer-size-exceeded' ? tooLong() : undefined),
  })
  return (chunk) => parser.feed(chunk)
}
