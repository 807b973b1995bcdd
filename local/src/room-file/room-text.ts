// SPDX-License-Identifier: Apache-2.0
// Decodes a room file from UTF-8, or from UTF-16 as some Windows editors save it. Pure.

/** Where something is wrong with a text, from 1, and what. */
export interface TextProblem {
  line: number
  column: number
  message: string
}

export type TextResult = { ok: true; text: string } | { ok: false; problem: TextProblem }

const NEWLINE = 10
/** What a text does not hold. */
const CONTROL = /(?![\t\n\v\f\r\u0085])\p{Cc}/u

/** Reads the bytes of a file. */
export function readText(bytes: Buffer): TextResult {
  const encoding = encodingOf(bytes)
  const text = new TextDecoder(encoding).decode(bytes)
  const control = CONTROL.exec(text)
  if (control !== null) return { ok: false, problem: { line: 1, column: 1, message: `is not text: ${kindOf(bytes)}` } }
  const wrong = encoding === 'utf-8' ? wrongByte(bytes) : undefined
  // Old Macs ended lines by a carriage return alone; YAML allows it, its library does not know it.
  if (wrong === undefined) return { ok: true, text: text.replaceAll(/\r(?!\n)/g, '\n') }
  const before = bytes.subarray(0, wrong)
  const start = before.lastIndexOf(NEWLINE) + 1
  const letter = new TextDecoder('windows-1252').decode(bytes.subarray(wrong, wrong + 1))
  return {
    ok: false,
    problem: {
      line: before.toString('latin1').split('\n').length,
      column: before.subarray(start).toString().length + 1,
      message: `is not in UTF-8 (this may be ${letter}): save the file as UTF-8`,
    },
  }
}

/** By its mark, or by the zeros that every other byte of plain letters is. */
function encodingOf([first = 1, second = 1]: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be'
  return 'utf-8'
}

/** Place of the first byte that is no UTF-8. */
function wrongByte(bytes: Buffer): number | undefined {
  let from = 0
  for (;;) {
    const at = bytes.toString('utf8', from).indexOf('\ufffd')
    if (at < 0) return undefined
    const place = from + Buffer.byteLength(bytes.toString('utf8', from).slice(0, at))
    // Somebody may have written the sign itself.
    if (bytes.subarray(place, place + 3).toString('hex') !== 'efbfbd') return place
    from = place + 3
  }
}

const KINDS: readonly [string, string][] = [
  ['\x89PNG', 'it looks like an image'],
  ['\xff\xd8\xff', 'it looks like an image'],
  ['PK\x03\x04', 'it looks like a ZIP archive or a document of an office program'],
  ['\x1f\x8b', 'it looks like a compressed file'],
  ['%PDF', 'it looks like a PDF'],
  ['\x7fELF', 'it looks like a program'],
  ['MZ', 'it looks like a program for Windows'],
]

function kindOf(bytes: Buffer): string {
  const start = bytes.toString('latin1', 0, 4)
  return KINDS.find(([mark]) => start.startsWith(mark))?.[1] ?? 'it contains binary data'
}
