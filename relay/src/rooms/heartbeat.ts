// SPDX-License-Identifier: Apache-2.0
// The heartbeat between two relays that share a room. It detects a dead peer while there are no other messages.

import { EDGE_HEARTBEAT_MS, EDGE_SILENCE_MS } from '@nestri/protocol'
import type { MeshStream } from '../mesh/contract.ts'

/** Sends heartbeats on a stream, and closes it when nothing was heard on it for EDGE_SILENCE_MS. */
export class Heartbeat {
  readonly #timer: NodeJS.Timeout
  #heardAtMs: number = performance.now()

  constructor(stream: MeshStream) {
    this.#timer = setInterval(() => {
      if (performance.now() - this.#heardAtMs > EDGE_SILENCE_MS) stream.close('heartbeat timed out')
      else stream.send({ type: 'heartbeat' })
    }, EDGE_HEARTBEAT_MS)
  }

  /** Something came. */
  heard(): void {
    this.#heardAtMs = performance.now()
  }

  stop(): void {
    clearInterval(this.#timer)
  }
}
