// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { test } from 'node:test'
import { connect, createServer } from 'node:tls'
import type { AddressInfo } from 'node:net'
import { issue, makeCa, makeKeyPair } from './certificates.ts'

test('a certificate is backdated by an hour and lasts for the requested days, also beyond 2049', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.UTC(2049, 11, 31) })
  const { certificatePem } = await issue(await makeCa(), { commonName: 'someone', days: 3 })
  const { validFromDate, validToDate } = new X509Certificate(certificatePem)
  assert.equal(validFromDate.toISOString(), '2049-12-30T23:00:00.000Z')
  assert.equal(validToDate.toISOString(), '2050-01-03T00:00:00.000Z')
})

test('special characters in user and group names are kept literally', async () => {
  const request = { commonName: '#a, "b"\\c', organization: ['x+y=ä'] }
  const { certificatePem } = await issue(await makeCa(), request)
  const { subject } = new X509Certificate(certificatePem).toLegacyObject()
  assert.deepEqual([subject.CN, subject.O], [request.commonName, 'x+y=ä'])
})

test('a certificate says who it is for, and its authority is verified to have issued it', async () => {
  const ca = await makeCa({ commonName: 'some-ca' })
  const { certificatePem, keyPem } = await issue(ca, {
    commonName: 'system:node:node0',
    organization: ['system:nodes', 'other'],
    sans: ['127.0.0.1', 'fd00::1:2', 'kubernetes.default.svc'],
  })
  const authority = new X509Certificate(ca.certificatePem)
  const leaf = new X509Certificate(certificatePem)
  assert.equal(leaf.subject, 'O=system:nodes\nO=other\nCN=system:node:node0')
  assert.equal(leaf.subjectAltName, 'IP Address:127.0.0.1, IP Address:FD00:0:0:0:0:0:1:2, DNS:kubernetes.default.svc')
  assert.ok(leaf.checkIssued(authority))
  assert.ok(leaf.verify(authority.publicKey))
  assert.ok(authority.ca && !leaf.ca)
  assert.ok(leaf.checkPrivateKey(createPrivateKey(keyPem)))
  assert.ok(!leaf.verify(new X509Certificate((await makeCa()).certificatePem).publicKey))
})

test('a key pair for tokens belongs together', () => {
  const { publicKeyPem, keyPem } = makeKeyPair()
  assert.equal(createPublicKey(keyPem).export({ type: 'spki', format: 'pem' }), publicKeyPem)
})

test('a server and a client with certificates of the same authority trust each other', async (t) => {
  const ca = await makeCa()
  const of = async (commonName: string, sans: string[] = []): Promise<{ cert: string; key: string; ca: string }> => {
    const { certificatePem, keyPem } = await issue(ca, { commonName, sans })
    return { cert: certificatePem, key: keyPem, ca: ca.certificatePem }
  }
  const server = createServer({ ...(await of('server', ['127.0.0.1'])), requestCert: true, rejectUnauthorized: true })
  server.on('secureConnection', (socket) => socket.end(String(socket.getPeerCertificate().subject.CN)))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close())
  const socket = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, ...(await of('someone')) })
  const [greeting] = (await once(socket, 'data')) as [Buffer]
  assert.equal(greeting.toString(), 'someone')
  socket.destroy()
})
