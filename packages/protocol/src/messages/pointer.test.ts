// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runnerMessage } from './ingest.ts'
import { parseMessage } from './message.ts'
import { MAX_POINTER_PX, type PointerImage } from './pointer.ts'
import { relayToViewer } from './signaling.ts'

function messageOf(widthPx: number, heightPx: number, change: Partial<PointerImage> = {}): string {
  const image = { widthPx, heightPx, hotX: 0, hotY: 0, rgba: btoa('x'.repeat(4 * widthPx * heightPx)), ...change }
  return JSON.stringify({ type: 'pointer', position: { x: 1, y: 2, widthPx: 1280, heightPx: 720 }, image })
}

test('relay and page accept pointer images up to the largest size', () => {
  for (const text of [messageOf(1, 1), messageOf(1, 2), messageOf(MAX_POINTER_PX, MAX_POINTER_PX)])
    for (const schema of [runnerMessage, relayToViewer]) assert.deepEqual(parseMessage(schema, text), JSON.parse(text))
})

test('relay and page refuse a pointer image that is too large or does not match its size', () => {
  const refused = [
    messageOf(MAX_POINTER_PX + 1, 1),
    messageOf(0, 0),
    messageOf(2, 2, { hotX: 2 }),
    messageOf(2, 2, { heightPx: 3 }),
    messageOf(3, 1, { rgba: '") 1x), url("a.b' }),
  ]
  for (const text of refused)
    for (const schema of [runnerMessage, relayToViewer])
      assert.throws(() => parseMessage(schema, text), { code: 'ERR_MESSAGE_FORMAT' })
})
