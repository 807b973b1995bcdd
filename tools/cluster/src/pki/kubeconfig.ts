// SPDX-License-Identifier: Apache-2.0
// The file that tells a Kubernetes client where its server is and who it is.

import type { Credentials } from './certificates.ts'

/** What a client needs to know of a server, and what it shows. */
export interface ClientConfig {
  /** `https://host:port`. */
  server: string
  caPem: string
  credentials: Credentials
}

/** The text of a kubeconfig file that needs no other file. */
export function kubeconfig({ server, caPem, credentials }: ClientConfig, namespace = 'default'): string {
  const base64 = (text: string): string => Buffer.from(text).toString('base64')
  const user = {
    'client-certificate-data': base64(credentials.certificatePem),
    'client-key-data': base64(credentials.keyPem),
  }
  // JSON is YAML.
  return `${JSON.stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'nestri', cluster: { server, 'certificate-authority-data': base64(caPem) } }],
      users: [{ name: 'nestri', user }],
      contexts: [{ name: 'nestri', context: { cluster: 'nestri', user: 'nestri', namespace } }],
      'current-context': 'nestri',
    },
    undefined,
    2,
  )}\n`
}
