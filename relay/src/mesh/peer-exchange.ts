// SPDX-License-Identifier: Apache-2.0
// Peer exchange: members send each other their member list whenever it changes, so one known relay is enough to find
// all.

import { MESH_PROTOCOLS } from '@nestri/protocol'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'
import type { MeshHost, MeshStream } from './contract.ts'

/** Changes are told together, after so many ms. */
const GATHER_MS = 200
const SEND_TIMEOUT_MS = 5_000
/** Everything is told again after so many ms: whoever was told may have given up looking for a relay that is back now. */
const REPEAT_MS = 60_000
const MAX_RELAYS = 256

const peerList = v.object({
  /** Multiaddrs with peer id, several for each relay. */
  relays: v.pipe(v.array(v.pipe(v.string(), v.maxLength(256))), v.maxLength(MAX_RELAYS)),
})

export interface PeerExchangeOptions {
  host: Pick<MeshHost, 'peers' | 'open'>
  /** Multiaddrs of members, with peer id. */
  members: () => readonly string[]
  /** Takes what member `by` told. The addresses are texts that nobody has checked. */
  onPeerList: (addresses: readonly string[], by: string) => void
  log: Logger
}

export class PeerExchange implements Disposable {
  readonly #options: PeerExchangeOptions
  /** What each member was told last. */
  readonly #sent = new Map<string, string>()
  #repeatedAtMs: number = performance.now()
  #timer: NodeJS.Timeout | undefined

  constructor(options: PeerExchangeOptions) {
    this.#options = options
  }

  /** Notes that members may have come, gone or have other addresses. Costs next to nothing where they have not. */
  changed(): void {
    this.#timer ??= setTimeout(() => this.#sendAll(), GATHER_MS)
  }

  /** Hears what a member tells. */
  listen(stream: MeshStream): void {
    stream.onMessage((message) => this.#options.onPeerList(v.parse(peerList, message).relays, stream.peer))
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #sendAll(): void {
    this.#timer = undefined
    const { host, members } = this.#options
    const all = members()
    if (performance.now() - this.#repeatedAtMs > REPEAT_MS) {
      this.#sent.clear()
      this.#repeatedAtMs = performance.now()
    }
    for (const peer of this.#sent.keys()) if (!host.peers.includes(peer)) this.#sent.delete(peer)
    for (const peer of host.peers) {
      const relays = all.filter((address) => !address.endsWith(peer)).slice(0, MAX_RELAYS)
      const text = relays.join()
      if (text === (this.#sent.get(peer) ?? '')) continue
      this.#sent.set(peer, text)
      void this.#send(peer, relays)
    }
  }

  async #send(peer: string, relays: readonly string[]): Promise<void> {
    const { host, log } = this.#options
    try {
      const stream = await host.open(peer, MESH_PROTOCOLS.relays, AbortSignal.timeout(SEND_TIMEOUT_MS))
      stream.send({ relays })
      stream.close()
    } catch (error) {
      // It is told again the next time.
      this.#sent.delete(peer)
      log.debug({ peer, reason: messageOf(error) }, 'peer list could not be sent')
    }
  }
}
