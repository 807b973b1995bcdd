// SPDX-License-Identifier: Apache-2.0
// Removes disconnected peers from libp2p's peer store. libp2p keeps every peer that it connected to or looked up for
// six hours, each with the network buffer that its address arrived in, and scans them all when it searches for circuit
// relays. Relays worth redialling are in a bounded list of our own (known-peers.ts).

import type { PeerId } from '@libp2p/interface'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { Node } from './node.ts'

/** How often it is looked, in ms. Parts of libp2p still ask for a peer after it has left: it is forgotten the second time. */
const POLL_MS = 10_000

/** Makes libp2p forget whoever is not connected, until it is disposed of. */
export function forgetUnknownPeers(
  node: Pick<Node, 'peerStore' | 'getConnections'>,
  log: Logger,
  everyMs: number = POLL_MS,
): Disposable {
  let before = new Set<string>()
  const isDisconnected = (id: PeerId): boolean => node.getConnections(id).length === 0
  const poll = async (): Promise<void> => {
    const disconnected = (await node.peerStore.all()).map(({ id }) => id).filter(isDisconnected)
    const old = disconnected.filter((id) => before.has(id.toString()))
    before = new Set(disconnected.map(String))
    for (const id of old) if (isDisconnected(id)) await node.peerStore.delete(id)
  }
  const timer = setInterval(() => {
    poll().catch((error: unknown) =>
      log.debug({ reason: messageOf(error) }, 'disconnected peers could not be removed from the peer store'),
    )
  }, everyMs)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
