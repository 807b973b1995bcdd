// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { multiaddr } from '@multiformats/multiaddr'
import { createLogger, waitFor } from '@nestri/runtime'
import { forgetUnknownPeers } from '../src/mesh/unknown-peers.ts'
import { makeBareNode } from './support/bare-node.ts'
import { startNode } from './support/mesh-node.ts'

test('libp2p forgets relays that have left and those that were never there, and no other', async () => {
  await using relay = await startNode()
  await using node = await makeBareNode()
  await node.start()
  const { remotePeer } = await node.dial(multiaddr(`/ip4/127.0.0.1/tcp/${relay.port}/p2p/${relay.host.id}`))
  await using nobody = await makeBareNode()
  await assert.rejects(node.dial(multiaddr(`/ip4/127.0.0.1/tcp/9/p2p/${nobody.peerId.toString()}`)))
  const known = async (): Promise<string[]> => (await node.peerStore.all()).map(({ id }) => id.toString()).sort()
  assert.deepEqual(await known(), [remotePeer, nobody.peerId].map(String).sort())

  using _forgetting = forgetUnknownPeers(node, createLogger('mesh', 'silent'), 20)
  const until = async (count: number): Promise<unknown> =>
    await waitFor(async () => (await known()).length === count, { what: 'an end of memory', deadlineMs: 15_000 })
  await until(1)
  assert.deepEqual(await known(), [remotePeer.toString()])
  await relay[Symbol.asyncDispose]()
  await until(0)
})
