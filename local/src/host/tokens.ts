// SPDX-License-Identifier: Apache-2.0
// Creates the invite key of one run. The private key stays in this process and the relay gets only the public key, so
// nobody can sign tokens for a run that has ended.

import { join } from 'node:path'
import { createSigner } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { replaceFile } from '@nestri/runtime'
import { exportJWK, generateKeyPair } from 'jose'

/** Creates an invite key, writes its public part into the relay's key folder, and returns a signer for it. */
export async function makeInviteKey(folder: string): Promise<Sign> {
  const { publicKey, privateKey } = await generateKeyPair('EdDSA', { crv: 'Ed25519', extractable: true })
  // In a folder that outlives the run, it replaces the key of the last one.
  const kid = 'launcher_key'
  const jwk = { ...(await exportJWK(publicKey)), alg: 'EdDSA', use: 'invite', kid }
  await replaceFile(join(folder, `${kid}.json`), `${JSON.stringify(jwk)}\n`)
  return await createSigner(await exportJWK(privateKey), kid)
}
