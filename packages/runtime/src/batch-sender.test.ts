// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchSender } from './batch-sender.ts'
import { waitFor } from './base/clock.ts'

test('sends each queued key once, in batches, and retries a batch that failed', async () => {
  const [sent, attempts] = [[] as string[], [] as number[]]
  using sender = new BatchSender({
    maxKeys: 2,
    send: async (keys) => {
      if (attempts.length === 0) throw new Error('the receiver is away')
      sent.push(keys.join(''))
    },
    onError: (_, attempt) => attempts.push(attempt),
  })
  sender.add(['a', 'b', 'a'])
  sender.add(['c'])
  await waitFor(() => sent.length === 2, { what: 'two batches', deadlineMs: 10_000, everyMs: 10 })
  assert.deepEqual({ sent, attempts }, { sent: ['ca', 'b'], attempts: [0] })
})

test('sends a key again that changed while its batch was in flight', async () => {
  const sent: string[] = []
  using sender: BatchSender = new BatchSender({
    maxKeys: 2,
    send: async (keys) => {
      if (sent.push(keys.join('')) === 1) sender.add(['a'])
    },
    onError: (error) => assert.ifError(error),
  })
  sender.add(['a'])
  await waitFor(() => sent.length === 2, { what: 'two batches', deadlineMs: 10_000, everyMs: 10 })
  assert.deepEqual(sent, ['a', 'a'])
})
