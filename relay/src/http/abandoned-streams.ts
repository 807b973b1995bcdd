// SPDX-License-Identifier: Apache-2.0
// Ends the tunnel's streams whose clients have left. An HTTP/2 server takes a burst of resets for an attack
// (CVE-2023-44487) and closes the connection, which here is everybody's.

import type { ClientHttp2Stream } from 'node:http2'

/** nghttp2 tolerates 1,000 resets, and then 33 a second. */
const RESET_EVERY_MS = 40

export class AbandonedStreams {
  /** Oldest first. */
  readonly #streams = new Set<ClientHttp2Stream>()
  #timer: NodeJS.Timeout | undefined

  /**
   * Lets a stream run to its end, and resets it in its turn if it has none, like an event stream. The portal gets a
   * broken-off body as far as it came, and refuses it as invalid JSON.
   */
  add(stream: ClientHttp2Stream): void {
    if (stream.destroyed) return
    stream.end().unpipe().resume()
    this.#streams.add(stream)
    stream.once('close', () => this.#streams.delete(stream))
    this.#timer ??= setInterval(() => this.#resetOldest(), RESET_EVERY_MS).unref()
  }

  #resetOldest(): void {
    const [oldest] = this.#streams
    if (oldest === undefined) {
      clearInterval(this.#timer)
      this.#timer = undefined
      return
    }
    this.#streams.delete(oldest)
    oldest.destroy()
  }
}
