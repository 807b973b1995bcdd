// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createEventReader } from './event-stream.ts'

test('reads events from chunks of any size, and refuses one that is too long', () => {
  const events: string[] = []
  const read = createEventReader((name, data) => events.push(`${name}=${data}`), 100)
  for (const chunk of ['ev', 'ent: rooms\r\nda', 'ta: {"a":\n', 'data: 1}\n\n: still here\n\n', 'data:x\n\n'])
    read(chunk)
  assert.deepEqual(events, ['rooms={"a":\n1}', '=x'])
  assert.throws(() => read('data: '.padEnd(200, 'x')), /longer than 100/)
})

test('the limit applies to a complete event and to many short lines, but not to the whole stream', () => {
  const reader = (): ((chunk: string) => void) => createEventReader(() => undefined, 100)
  assert.throws(() => reader()(`data: ${'x'.repeat(101)}\n\n`), /longer than 100/)
  assert.throws(() => reader()('data: x\n'.repeat(101)), /longer than 100/)
  assert.doesNotThrow(() => reader()('data: x\nunknown: y\n\n'.repeat(101)))
})
