// SPDX-License-Identifier: Apache-2.0
// Signs tokens that a relay accepts: compact JWS (RFC 7515) with EdDSA over Ed25519 (RFC 8037).

import { TOKEN_AUDIENCE, TOKEN_ISSUER } from '@nestri/protocol'
import type { TokenClaims } from '@nestri/protocol'
import { importJWK, SignJWT } from 'jose'
import type { JWK } from 'jose'

/** Signs one token. */
export type Sign = (claims: TokenClaims) => Promise<string>

/**
 * Creates a signer from a private key.
 * @param kid id under which the relay has the public key
 */
export async function createSigner(privateJwk: JWK, kid: string): Promise<Sign> {
  const key = await importJWK(privateJwk, 'EdDSA')
  return async (claims) =>
    await new SignJWT({ ...claims })
      .setProtectedHeader({ alg: 'EdDSA', kid })
      .setIssuer(TOKEN_ISSUER)
      .setAudience(TOKEN_AUDIENCE)
      .setIssuedAt()
      .sign(key)
}
