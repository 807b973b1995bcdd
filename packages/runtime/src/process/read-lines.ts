// SPDX-License-Identifier: Apache-2.0
// Splits a program's output into lines. node:readline would keep a line of any length in memory.

import type { Readable } from 'node:stream'

const MAX_LINE_CHARS = 64 * 1024

/** Calls `onLine` for each line, which ends with LF, CR, CRLF or the stream. What exceeds 64 Ki characters is dropped as it arrives. */
export function readLines(stream: Readable | null, onLine: (line: string) => void): void {
  let line = ''
  let isAfterReturn = false
  stream?.setEncoding('utf8').on('data', (chunk: string) => {
    const text = isAfterReturn && chunk.startsWith('\n') ? chunk.slice(1) : chunk
    isAfterReturn = chunk.endsWith('\r')
    for (const [index, piece] of text.split(/\r\n?|\n/).entries()) {
      if (index > 0) {
        onLine(line)
        line = ''
      }
      line += piece.slice(0, MAX_LINE_CHARS - line.length)
    }
  })
  stream?.once('end', () => {
    if (line !== '') onLine(line)
  })
}
