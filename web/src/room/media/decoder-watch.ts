// SPDX-License-Identifier: Apache-2.0
// Tells a failed decoder from a bad connection: video arrives whole for seconds, and no frame comes of it. Pure.

import type { Reading } from '../stats/sample.ts'

/** Long enough for several key frames, which a browser asks for after a decoding error. */
export const FAILED_AFTER_MS = 3_000
/** A page that was not run for a while has seen too little. */
const MIN_ARRIVALS = 4

export class DecoderWatch {
  #run: { counters: string; sinceMs: number; bytes: unknown; arrivals: number } | undefined

  /** Takes the counters of a moment at which no frame is shown, or undefined. True if the decoder has failed. */
  add(reading: Pick<Reading, 'atMs' | 'streamId' | 'video'> | undefined): boolean {
    const run = this.#run
    this.#run = undefined
    if (reading === undefined) return false
    const { framesDecoded, packetsLost, nackCount, bytesReceived: bytes } = reading.video
    const counters = JSON.stringify([reading.streamId, framesDecoded, packetsLost, nackCount])
    this.#run =
      run?.counters === counters && run.arrivals + Number(bytes !== run.bytes) > 0
        ? { ...run, bytes, arrivals: run.arrivals + Number(bytes !== run.bytes) }
        : { counters, sinceMs: reading.atMs, bytes, arrivals: 0 }
    return this.#run.arrivals >= MIN_ARRIVALS && reading.atMs - this.#run.sinceMs >= FAILED_AFTER_MS
  }
}
