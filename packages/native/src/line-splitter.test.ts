// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MAX_LINE_BYTES } from './contract.ts'
import { LineSplitter } from './line-splitter.ts'

test('lines are cut wherever the chunks end', () => {
  const splitter = new LineSplitter(100)
  const text = 'one\ntwo\r\n\n  \nthrée\nrest'
  const lines = [...Buffer.from(text)].flatMap((byte) => splitter.push(Buffer.from([byte])))
  assert.deepEqual(lines, [{ text: 'one' }, { text: 'two\r' }, { text: 'thrée' }])
})

test('a line that is too long is told once and skipped, and the next one is read', () => {
  const splitter = new LineSplitter(MAX_LINE_BYTES)
  const half = Buffer.alloc(MAX_LINE_BYTES - 1, 'x')
  assert.deepEqual(splitter.push(half), [])
  assert.deepEqual(splitter.push(half), [{ tooLong: true }])
  assert.deepEqual(splitter.push(half), [])
  assert.deepEqual(splitter.push(Buffer.from('tail\nnext\n')), [{ text: 'next' }])
  assert.deepEqual(splitter.push(Buffer.concat([half, half, Buffer.from('\nnext\n')])), [
    { tooLong: true },
    { text: 'next' },
  ])
})
