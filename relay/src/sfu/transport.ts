// SPDX-License-Identifier: Apache-2.0
// Creates WebRTC transports and describes them for SDP. All transports of a worker share its port.

import type { Router, WebRtcTransport, WebRtcTransportOptions } from 'mediasoup/types'
import type { MediaWorkers, Peer, WorkerSlot } from './media-workers.ts'
import type { Candidate, TransportDescription } from './media-types.ts'

/**
 * Silence of ICE consent checks after which a transport counts as disconnected, in seconds (RFC 7675 §5.1). Some clients ask
 * once every 4 to 6 s and do not repeat what was lost: with less than this a healthy connection would end now and then.
 * Nothing waits for it: a page notices a dead path by itself and asks for another one, and a silent socket ends sooner.
 */
const ICE_CONSENT_TIMEOUT_SECONDS = 30

/** A transport, and what an SDP says about it. */
export interface OpenTransport {
  transport: WebRtcTransport
  description: TransportDescription
}

/** A router and the worker that it is on. */
export interface TransportLocation {
  workers: MediaWorkers
  slot: WorkerSlot
  router: Router
}

/** Opens a transport for a viewer or a runner. */
export async function openTransport(
  { workers, slot, router }: TransportLocation,
  peer: Peer,
  options: Omit<WebRtcTransportOptions, 'webRtcServer' | 'listenInfos'>,
): Promise<OpenTransport> {
  const transport = await router.createWebRtcTransport({
    webRtcServer: slot.server,
    enableUdp: true,
    enableTcp: true,
    preferUdp: true,
    iceConsentTimeout: ICE_CONSENT_TIMEOUT_SECONDS,
    ...options,
  } as WebRtcTransportOptions)
  workers.add(transport, slot)
  return { transport, description: describe(transport, workers.candidates(slot, peer)) }
}

function describe(transport: WebRtcTransport, candidates: Candidate[]): TransportDescription {
  const { usernameFragment, password } = transport.iceParameters
  const fingerprint = transport.dtlsParameters.fingerprints.find(({ algorithm }) => algorithm === 'sha-256')
  if (fingerprint === undefined) throw new Error('the media worker has no sha-256 fingerprint')
  const { sctpParameters: sctp } = transport
  return {
    usernameFragment,
    password,
    fingerprint: fingerprint.value,
    candidates,
    sctp: sctp === undefined ? undefined : { port: sctp.port, maxMessageSizeBytes: sctp.maxReceiveMessageSize },
  }
}
