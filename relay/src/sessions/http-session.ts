// SPDX-License-Identifier: Apache-2.0
// The interface that WHIP and WHEP sessions present to their HTTP endpoint.

import type { TransportDescription } from '../sfu/media-types.ts'

export interface HttpSession {
  /** The transport as the client knows it. */
  readonly transport: TransportDescription
  /** Session description that the client got. */
  readonly sdp: string
  /** `offer` = the client has to answer by PATCH. */
  readonly type: 'answer' | 'offer'
  /** Makes new ICE credentials. */
  restartIce: () => Promise<void>
  /**
   * Takes the client's answer to an offer of ours.
   * @throws {NestriError} ERR_MESSAGE_ORDER where none is awaited, ERR_SDP, ERR_CODEC
   */
  answer: (sdp: string) => Promise<void>
  /** The client is done, or the relay goes. */
  close: (reason: string) => void
}
