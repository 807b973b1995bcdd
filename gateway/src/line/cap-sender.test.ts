// SPDX-License-Identifier: Apache-2.0
// Caps against the relay's rate limit.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MESSAGES_BURST, MESSAGES_PER_SECOND, type ViewerMessage } from '@nestri/protocol'
import { CapSender } from './cap-sender.ts'

test("endless pauses take half of the relay's rate limit", () => {
  let count = 0
  const sender = new CapSender(() => ++count > 0)
  for (let ms = 0; ms < 10_000; ms++) sender.update(1_000, ms + 200, ms)
  assert.equal(count, (MESSAGES_BURST + 10 * MESSAGES_PER_SECOND) / 2)
})

test('a cap that could not be sent follows once, with the rest of its pause', () => {
  const sent: ViewerMessage[] = []
  let isOpen = false
  const sender = new CapSender((message) => isOpen && sent.push(message) > 0)
  sender.update(1_000, 200, 0)
  isOpen = true
  for (const ms of [50, 100, 300]) sender.update(1_000, 200, ms)
  assert.deepEqual(sent, [{ type: 'cap-bitrate', maxKbps: 1_000, pauseMs: 150 }])
})
