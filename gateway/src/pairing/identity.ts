// SPDX-License-Identifier: Apache-2.0
// The gateway's key and certificate, and what derives from them. Paired apps depend on both derivations for ever.

import { createHmac, createPrivateKey, hash } from 'node:crypto'
import type { KeyObject, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { GATEWAY_FILES } from '@nestri/protocol'
import { EXIT_CONFIG, ExitError } from '@nestri/runtime'
import { readCertificate } from './certificate.ts'

export interface Identity {
  key: KeyObject
  certificate: X509Certificate
  /** Both in PEM. */
  tls: { key: string; cert: string }
  /** The UUID by which apps recognize this host at any address. */
  id: string
  /** Identifies the gateway to the portal. */
  secret: string
  /** The portal's device token for the app with exactly this certificate. */
  tokenOf: (app: X509Certificate) => string
}

/** @throws {ExitError} with the file that is invalid */
export async function readIdentity(folder: string): Promise<Identity> {
  const read = async (name: string): Promise<string> => (await readFile(join(folder, name), 'utf8')).trim()
  const invalid = (name: string, expected: string): ExitError =>
    new ExitError(EXIT_CONFIG, `${join(folder, name)} is not ${expected}.`)
  const certificate = readCertificate(await read(GATEWAY_FILES.certificate))
  if (certificate === undefined)
    throw invalid(GATEWAY_FILES.certificate, 'a self-signed certificate with an RSA key of 2048 to 4096 bits')
  const pem = await read(GATEWAY_FILES.key)
  const key = readKey(pem)
  if (key === undefined || !certificate.checkPrivateKey(key))
    throw invalid(GATEWAY_FILES.key, `the key of ${GATEWAY_FILES.certificate}`)
  const secret = await read(GATEWAY_FILES.secret)
  if (!/^[!-~]{16,}$/.test(secret)) throw invalid(GATEWAY_FILES.secret, 'one word of at least 16 ASCII characters')
  const tokenKey = key.export({ type: 'pkcs1', format: 'der' })
  return {
    key,
    certificate,
    tls: { key: pem, cert: certificate.toString() },
    id: hash('sha256', certificate.raw).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5'),
    secret,
    tokenOf: (app) => createHmac('sha256', tokenKey).update(app.raw).digest('base64url'),
  }
}

function readKey(pem: string): KeyObject | undefined {
  try {
    return createPrivateKey(pem)
  } catch {
    return undefined
  }
}
