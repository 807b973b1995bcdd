// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { createSecureContext } from 'node:tls'
import { openCertificate } from './certificate.ts'

test('replaces a certificate whose renewal was interrupted between its two files', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-certificate-`)
  const options = { folder: folder.path, addresses: [], nowUnixMs: Date.now(), path: '/usr/bin:/bin' }
  const { certFile, keyFile } = await openCertificate(options)
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  await writeFile(keyFile, privateKey.export({ type: 'pkcs8', format: 'pem' }))
  await openCertificate(options)
  const pair = { cert: await readFile(certFile), key: await readFile(keyFile) }
  assert.doesNotThrow(() => createSecureContext(pair))
})
