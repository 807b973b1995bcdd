// SPDX-License-Identifier: Apache-2.0
// The certificates that Moonlight's pairing works with: RSA, and signed by their own key.

import { X509Certificate } from 'node:crypto'

const KEY_BITS = { min: 2_048, max: 4_096 }

/** Undefined if the text is no such certificate. Names and dates do not count. */
export function readCertificate(pem: string | Buffer): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(pem)
    const { publicKey } = certificate
    const bits = keyBits(certificate)
    const isRsa = publicKey.asymmetricKeyType === 'rsa' && bits >= KEY_BITS.min && bits <= KEY_BITS.max
    return isRsa && certificate.verify(publicKey) ? certificate : undefined
  } catch {
    return undefined
  }
}

/** The signature is a certificate's last field (RFC 5280 §4.1), and as long as the key that made it. */
export function signatureOf(certificate: X509Certificate): Buffer {
  return certificate.raw.subarray(-Math.ceil(keyBits(certificate) / 8))
}

function keyBits({ publicKey }: X509Certificate): number {
  return publicKey.asymmetricKeyDetails?.modulusLength ?? 0
}
