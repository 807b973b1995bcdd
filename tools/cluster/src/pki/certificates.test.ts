// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { test } from 'node:test'
import { connect, createServer } from 'node:tls'
import type { AddressInfo } from 'node:net'
import { issue, makeCa, makeKeyPair } from './certificates.ts'
import { integer, oid, time } from './der.ts'

test('numbers, identifiers and dates are written as DER wants them', () => {
  assert.equal(integer(Buffer.of(0, 0, 0x80)).toString('hex'), '02020080')
  assert.equal(integer(Buffer.of(0)).toString('hex'), '020100')
  assert.equal(oid('1.2.840.10045.4.3.2').toString('hex'), '06082a8648ce3d040302')
  assert.equal(time(Date.UTC(2049, 11, 31, 23, 59, 59)).toString('latin1'), '\x17\x0d491231235959Z')
  assert.equal(time(Date.UTC(2050, 0, 1)).toString('latin1'), '\x18\x0f20500101000000Z')
})

test('a certificate says who it is for, and its authority is verified to have issued it', () => {
  const ca = makeCa({ commonName: 'some-ca' })
  const { certificatePem, keyPem } = issue(ca, {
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
  assert.ok(!leaf.verify(new X509Certificate(makeCa().certificatePem).publicKey))
})

test('a key pair for tokens belongs together', () => {
  const { publicKeyPem, keyPem } = makeKeyPair()
  assert.equal(createPublicKey(keyPem).export({ type: 'spki', format: 'pem' }), publicKeyPem)
})

test('a server and a client with certificates of the same authority trust each other', async (t) => {
  const ca = makeCa()
  const of = (commonName: string, sans: string[] = []): { cert: string; key: string; ca: string } => {
    const { certificatePem, keyPem } = issue(ca, { commonName, sans })
    return { cert: certificatePem, key: keyPem, ca: ca.certificatePem }
  }
  const server = createServer({ ...of('server', ['127.0.0.1']), requestCert: true, rejectUnauthorized: true })
  server.on('secureConnection', (socket) => socket.end(String(socket.getPeerCertificate().subject.CN)))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close())
  const socket = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, ...of('someone') })
  const [greeting] = (await once(socket, 'data')) as [Buffer]
  assert.equal(greeting.toString(), 'someone')
  socket.destroy()
})
