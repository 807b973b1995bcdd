// SPDX-License-Identifier: Apache-2.0
// Reads the DTLS parameters of a remote SDP: one sha-256 fingerprint (RFC 8122) and the role. Only this fingerprint
// binds a media peer to its signalling session.

import { NestriError } from '@nestri/protocol'
import type { RemoteDtls } from '../sfu/media-types.ts'
import type { ParsedSdp } from './parse.ts'

/** What an answer says of our own end of DTLS (RFC 8842 §5.3): the other one of what the offerer is. */
export function answeredSetup({ role }: RemoteDtls): 'active' | 'passive' {
  return role === 'server' ? 'active' : 'passive'
}

/**
 * Fingerprint and role of the remote end. `actpass` (an offer) leaves the active part to the remote: we are passive.
 * @throws {NestriError} ERR_SDP when there is no sha-256 fingerprint, or sections disagree
 */
export function remoteDtls(session: ParsedSdp): RemoteDtls {
  const found = [session, ...session.media].map(({ fingerprint, setup }) => ({ fingerprint, setup }))
  const hashes = found.flatMap(({ fingerprint }) =>
    fingerprint?.type.toLowerCase() === 'sha-256' ? [fingerprint.hash.toUpperCase()] : [],
  )
  const [fingerprint] = hashes
  if (fingerprint === undefined || !/^[0-9A-F]{2}(:[0-9A-F]{2}){31}$/.test(fingerprint)) {
    throw new NestriError('ERR_SDP', { detail: 'it has no sha-256 fingerprint' })
  }
  if (new Set(hashes).size > 1) throw new NestriError('ERR_SDP', { detail: 'its sections have different fingerprints' })
  const setup = found.find((section) => section.setup !== undefined)?.setup
  return { fingerprint, role: setup === 'passive' ? 'server' : 'client' }
}
