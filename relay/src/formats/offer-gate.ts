// SPDX-License-Identifier: Apache-2.0
// Holds a viewer's offer back while the room changes away from a format that the viewer may not decode. It goes by the
// room's messages alone, so it works the same on an edge.

import type { RelayToViewer } from '@nestri/protocol'
import type { MediaSource } from '../sfu/media-source.ts'
import type { DecodingViewer } from './room-formats.ts'
import { decoderOfSource } from '../sfu/source-decoder.ts'

export class OfferGate {
  #state: Extract<RelayToViewer, { type: 'room-state' }> | undefined
  #isHolding = false

  /** Takes a message to the viewer. True if an offer was held back, and should be tried again. */
  onMessage(message: RelayToViewer): boolean {
    if (message.type !== 'room-state') return false
    this.#state = message
    return this.#isHolding
  }

  /** Whether `source` may be offered now. If the room will not change its format, it may. */
  admits(source: MediaSource, { decoders, traits }: DecodingViewer): boolean {
    const sent = traits?.inputOnly === true ? undefined : decoderOfSource(source)
    const state = this.#state
    // An edge that has not reached the origin yet says `waiting`, without a format.
    const isSettled = state?.format === undefined ? state?.state === 'live' : state.format === sent
    this.#isHolding = sent !== undefined && !isSettled && decoders?.formats.includes(sent) !== true
    return !this.#isHolding
  }
}
