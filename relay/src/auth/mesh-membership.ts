// SPDX-License-Identifier: Apache-2.0
// Mesh membership proofs: a relay is a member if it can sign with the mesh key. A proof names both relays and expires
// after a minute, so an eavesdropper cannot reuse it.

import { NestriError } from '@nestri/protocol'
import type { KeyFolder } from './key-folder.ts'
import { signRelayProof, verifyToken } from './tokens.ts'

/** Seconds that a proof is good for: it is made and checked within one handshake. */
const PROOF_SECONDS = 60

export interface MeshMembership {
  /** A proof by relay `from`, which is us, for relay `to`. */
  prove: (from: string, to: string) => Promise<string>
  /**
   * Checks the proof of relay `from` for relay `to`, which is us.
   * @throws {NestriError} ERR_TOKEN_*
   */
  verify: (proof: string, from: string, to: string) => Promise<void>
}

/** Membership by the mesh keys of `keys`; with NESTRI_AUTH=open everybody is a member. */
export function meshMembership(keys: KeyFolder, auth: 'token' | 'open'): MeshMembership {
  if (auth === 'open') return { prove: async () => '', verify: async () => undefined }
  return {
    prove: async (from, to) => {
      const exp = Math.floor(Date.now() / 1_000) + PROOF_SECONDS
      return await signRelayProof(keys, { use: 'relay', from, to, exp })
    },
    verify: async (proof, from, to) => {
      if (proof === '') throw new NestriError('ERR_TOKEN_MISSING')
      const { claims } = await verifyToken(keys, proof, ['relay'])
      if (claims.from !== from || claims.to !== to) throw new NestriError('ERR_TOKEN_USE', { use: "another relay's" })
    },
  }
}
