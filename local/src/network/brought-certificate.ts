// SPDX-License-Identifier: Apache-2.0
// The certificate that the host names in NESTRI_TLS_CERT and NESTRI_TLS_KEY.

import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { createSecureContext } from 'node:tls'
import type { RelaySettings } from '@nestri/protocol'
import { EXIT_CONFIG, ExitError, messageOf } from '@nestri/runtime'

export interface BroughtCertificate {
  certFile: string
  keyFile: string
  /** The first name or address that it is for, wildcards apart. */
  address: string | undefined
}

/** @throws {ExitError} 78 if the files are no certificate with its key */
export function broughtCertificate({ tlsCert, tlsKey }: RelaySettings, folder: string): BroughtCertificate | undefined {
  if (tlsCert === undefined || tlsKey === undefined) return undefined
  const [certFile, keyFile] = [resolve(folder, tlsCert), resolve(folder, tlsKey)]
  try {
    const cert = readFileSync(certFile)
    createSecureContext({ cert, key: readFileSync(keyFile) })
    const names = new X509Certificate(cert).subjectAltName ?? ''
    return { certFile, keyFile, address: /(?:DNS|IP Address):([\w.:-]+)(?:,|$)/.exec(names)?.[1] }
  } catch (error) {
    throw new ExitError(EXIT_CONFIG, `NESTRI_TLS_CERT and NESTRI_TLS_KEY cannot be used: ${messageOf(error)}`)
  }
}
