// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CopiedText } from './clipboard.ts'
import { encodeEcho } from './input.ts'

/** A part as the runner writes it. */
function part(number: number, index: number, parts: number, bytes: Uint8Array): Uint8Array {
  return Uint8Array.of(2, 0, number, 0, 0, 0, index, 0, parts, 0, ...bytes)
}

test('a text that was copied is put together from parts in any order, also where one ends within a character', () => {
  const text = new TextEncoder().encode('Grüße 🎮')
  const copied = new CopiedText()
  assert.equal(copied.take(part(1, 2, 3, text.subarray(9))), undefined)
  assert.equal(copied.take(part(1, 0, 3, text.subarray(0, 3))), undefined)
  assert.equal(copied.take(part(1, 1, 3, text.subarray(3, 9))), 'Grüße 🎮')
  assert.equal(copied.take(part(2, 0, 1, text.subarray(0, 2))), 'Gr')
})

test('other messages and impossible parts are no text', () => {
  const copied = new CopiedText()
  assert.equal(copied.take(encodeEcho({ rtpTimestamp: 2, seq: 1 })), undefined)
  assert.equal(copied.take(part(1, 3, 3, new Uint8Array())), undefined)
  assert.equal(copied.take(part(1, 0, 65, new Uint8Array())), undefined)
})
