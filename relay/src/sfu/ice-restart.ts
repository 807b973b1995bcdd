// SPDX-License-Identifier: Apache-2.0
// Restarts ICE on a transport with new credentials. Its DTLS connection and media continue (RFC 8445 §9).

import type { WebRtcTransport } from 'mediasoup/types'
import type { TransportDescription } from './media-types.ts'

/** Restarts ICE and returns what an SDP says of the transport from now on. */
export async function restartIce({
  transport,
  description,
}: {
  transport: WebRtcTransport
  description: TransportDescription
}): Promise<TransportDescription> {
  const { usernameFragment, password } = await transport.restartIce()
  return { ...description, usernameFragment, password }
}
