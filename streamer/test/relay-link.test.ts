// SPDX-License-Identifier: Apache-2.0
// The socket to the relay, where relays come and go.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { INGEST_VERSION } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { RelayLink } from '../src/stream/relay-link.ts'
import { openFakeRelay } from './support/fake-relay.ts'

function open(relayUrl: string, fallbackUrl: string): RelayLink {
  const link = new RelayLink({
    relayUrl,
    fallbackUrl,
    announce: () => ({
      type: 'announce',
      version: INGEST_VERSION,
      room: 'demo',
      epoch: 1,
      bitrate: { minKbps: 500, startKbps: 6000, maxKbps: 8000 },
      encoder: null,
    }),
    log: createLogger('test', 'silent'),
    onAdmitted: () => undefined,
    onMessage: () => undefined,
    onLost: () => undefined,
  })
  link.open()
  return link
}

test('a runner whose relays are all gone comes back over the address that leads to any of them', async () => {
  const first = await openFakeRelay()
  const other = await openFakeRelay()
  await using any = await openFakeRelay()
  const link = open(first.url, any.url)
  try {
    await first.next('announce')
    first.send({ type: 'relays', urls: [other.url] })
    await first[Symbol.asyncDispose]()
    await other.next('announce')
    await other[Symbol.asyncDispose]()
    assert.equal((await any.next('announce')).room, 'demo')
  } finally {
    link.close()
  }
})
