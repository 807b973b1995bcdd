// SPDX-License-Identifier: Apache-2.0
// Makes a self-signed server certificate. Import it only when one is needed: the library is large.
// Its version must be the one that acme-client uses, because two copies in one process mix up their algorithms.

import { createPrivateKey, createPublicKey } from 'node:crypto'
import { isIP } from 'node:net'
import * as x509 from '@peculiar/x509'

const ECDSA = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const RSA = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }

/** Returns the certificate as PEM, for a P-256 or RSA key and a list of names and addresses. */
export async function selfSign(
  keyPem: string,
  names: readonly string[],
  validity: { notBefore: Date; notAfter: Date },
): Promise<string> {
  const algorithm = createPublicKey(keyPem).asymmetricKeyType === 'rsa' ? RSA : ECDSA
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...validity,
    name: 'O=Nestri, CN=Nestri on this machine',
    signingAlgorithm: algorithm,
    keys: {
      privateKey: createPrivateKey(keyPem).toCryptoKey(algorithm, false, ['sign']),
      publicKey: createPublicKey(keyPem).toCryptoKey(algorithm, true, ['verify']),
    },
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
      ),
    ],
  })
  return `${certificate.toString('pem')}\n`
}
