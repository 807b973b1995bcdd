// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { NestriError, packFailure } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import type { MeshStream } from '../mesh/contract.ts'
import type { RoomMedia } from '../sfu/room-media.ts'
import { OriginLink } from './origin-link.ts'

const GONE = { type: 'gone', failure: packFailure(new NestriError('ERR_MESH_PATH', { peer: 'edge' })) }

/** A link whose stream the test drives. No pipe is opened, so it needs no media. */
function openLink(): { link: OriginLink; stream: MeshStream; receive: (message: object) => void; events: string[] } {
  const events: string[] = []
  let onMessage: ((message: unknown) => void) | undefined
  let onClosed: ((reason: string) => void) | undefined
  const stream: MeshStream = {
    peer: 'origin',
    remoteAddress: undefined,
    send: () => undefined,
    onMessage: (handler) => (onMessage = handler),
    onClosed: (handler) => (onClosed = handler),
    close: (reason = 'closed') => {
      const handler = onClosed
      onClosed = undefined
      handler?.(reason)
    },
  }
  const link = new OriginLink({
    room: 'demo',
    media: { onReceiver: () => () => undefined } as unknown as RoomMedia,
    stream,
    log: createLogger('test', 'silent'),
    onOpen: () => events.push('open'),
    onUpdate: ({ type }) => events.push(type),
    onMedia: () => events.push('media'),
    onLost: () => events.push('lost'),
  })
  return { link, stream, receive: (message) => onMessage?.(message), events }
}

test("the origin's refusal is delivered when it arrives together with the end of the stream", async () => {
  const { stream, receive, events } = openLink()
  receive(GONE)
  stream.close()
  await setImmediate()
  assert.deepEqual(events, ['gone', 'lost'])
})

test('closing the link drops waiting messages and reports the loss once, also after the stream has ended', async () => {
  for (const hasEnded of [false, true]) {
    const { link, stream, receive, events } = openLink()
    receive(GONE)
    if (hasEnded) stream.close()
    link.close()
    assert.deepEqual(events, ['lost'])
    await setImmediate()
    assert.deepEqual(events, ['lost'])
  }
})

test('messages behind an invalid one are dropped', async () => {
  const { receive, events } = openLink()
  receive({ type: 'nonsense' })
  receive(GONE)
  await setImmediate()
  assert.deepEqual(events, ['lost'])
})
