// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readText } from './room-text.ts'

const TEXT = 'metadata: {name: jürgen}\nspec: {}\n'

function utf16(text: string, order: 'LE' | 'BE'): Buffer {
  const bytes = Buffer.from(text, 'utf16le')
  return order === 'LE' ? bytes : bytes.swap16()
}

for (const [name, bytes] of [
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with its mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16 with its mark', utf16(`\uFEFF${TEXT}`, 'LE')],
  ['UTF-16 of the other order', utf16(`\uFEFF${TEXT}`, 'BE')],
  ['line ends of old Macs', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['UTF-16 without a mark', utf16(TEXT, 'LE')],
  ['UTF-16 of the other order without one', utf16(TEXT, 'BE')],
] as const) {
  test(`${name}: a text is read`, () => assert.deepEqual(readText(bytes), { ok: true, text: TEXT }))
}

test('another code page is named, with the place and the letter, and never read as something else', () => {
  for (const sign of ['', '\uFFFD']) {
    const bytes = Buffer.concat([Buffer.from(`# ${sign}\na: b\nname: J`), Buffer.from([0xfc]), Buffer.from('rgen')])
    const problem = { line: 3, column: 8, message: 'is not in UTF-8 (this may be ü): save the file as UTF-8' }
    assert.deepEqual(readText(bytes), { ok: false, problem })
  }
})

test('what is no text is told so in one sentence', () => {
  const said = (bytes: Buffer): string => {
    const result = readText(bytes)
    return result.ok ? '' : result.problem.message
  }
  const picture = Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR', 'latin1')
  assert.equal(said(picture), 'is not text: it looks like an image')
  assert.equal(
    said(Buffer.from('PK\x03\x04\x14\0\x06\0', 'latin1')),
    'is not text: it looks like a ZIP archive or a document of an office program',
  )
  assert.equal(said(Buffer.from('a\x01b')), 'is not text: it contains binary data')
})
