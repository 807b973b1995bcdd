// SPDX-License-Identifier: Apache-2.0
// Certificates of a cluster: an authority of its own and what it issues to servers and clients, X.509 v3 (RFC 5280) with
// P-256 keys. In-process, because a control plane needs a dozen and a program per certificate would take seconds.

import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto'
import type { KeyObject } from 'node:crypto'
import { isIP, isIPv4 } from 'node:net'
import {
  bitString,
  explicit,
  implicit,
  integer,
  octetString,
  oid,
  sequence,
  set,
  time,
  utf8String,
  yes,
} from './der.ts'

/** A key and what says whose it is, both as PEM. */
export interface Credentials {
  certificatePem: string
  /** PKCS #8. */
  keyPem: string
}

/** A key pair without a certificate, as PEM: what service account tokens are signed with. */
export interface KeyPairPem {
  publicKeyPem: string
  /** PKCS #8. */
  keyPem: string
}

export interface CertificateRequest {
  /** The user's name to Kubernetes, or a server's. */
  commonName: string
  /** Groups to Kubernetes. */
  organization?: readonly string[]
  /** Names and addresses that a server answers to. */
  sans?: readonly string[]
  /** Validity from now on, in days (default 2). */
  days?: number
}

const OID = {
  commonName: '2.5.4.3',
  organization: '2.5.4.10',
  ecdsaWithSha256: '1.2.840.10045.4.3.2',
  subjectKeyIdentifier: '2.5.29.14',
  keyUsage: '2.5.29.15',
  subjectAltName: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  authorityKeyIdentifier: '2.5.29.35',
  extendedKeyUsage: '2.5.29.37',
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
} as const

const DAY_MS = 24 * 3600_000
/** Clocks of two machines differ; a certificate is valid a little before it was made. */
const EARLIER_MS = 3600_000
/** Bits of KeyUsage, counted from the left. */
const USAGE = { certificates: { bits: 0x06, unused: 1 }, keys: { bits: 0xa0, unused: 5 } } as const

/** A certificate authority of its own, valid for `days`. */
export function makeCa({ commonName = 'nestri-ca', days = 2 }: Partial<CertificateRequest> = {}): Credentials {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const extensions = [
    extension(OID.basicConstraints, sequence(yes()), { critical: true }),
    usageExtension(USAGE.certificates),
    extension(OID.subjectKeyIdentifier, octetString(keyIdentifier(publicKey))),
  ]
  const subject = nameOf(commonName, [])
  return {
    certificatePem: certificate({ subject, issuer: subject, publicKey, signer: privateKey, extensions, days }),
    keyPem: pemOf(privateKey),
  }
}

/** A new key with a certificate from `ca`, good for servers and clients. */
export function issue(ca: Credentials, request: CertificateRequest): Credentials {
  const { commonName, organization = [], sans = [], days = 2 } = request
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const signer = createPrivateKey(ca.keyPem)
  const extensions = [
    extension(OID.basicConstraints, sequence(), { critical: true }),
    usageExtension(USAGE.keys),
    extension(OID.extendedKeyUsage, sequence(oid(OID.serverAuth), oid(OID.clientAuth))),
    extension(OID.subjectKeyIdentifier, octetString(keyIdentifier(publicKey))),
    extension(OID.authorityKeyIdentifier, sequence(implicit(0, keyIdentifier(createPublicKey(signer))))),
  ]
  if (sans.length > 0) extensions.push(extension(OID.subjectAltName, sequence(...sans.map(generalName))))
  return {
    certificatePem: certificate({
      subject: nameOf(commonName, organization),
      issuer: nameOf(/^CN=(.*)$/m.exec(new X509Certificate(ca.certificatePem).subject)?.[1] ?? '', []),
      publicKey,
      signer,
      extensions,
      days,
    }),
    keyPem: pemOf(privateKey),
  }
}

/** A P-256 key pair for signing service account tokens. */
export function makeKeyPair(): KeyPairPem {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  return { publicKeyPem: publicKey.export({ type: 'spki', format: 'pem' }).toString(), keyPem: pemOf(privateKey) }
}

interface CertificateParts {
  subject: Buffer
  issuer: Buffer
  publicKey: KeyObject
  signer: KeyObject
  extensions: readonly Buffer[]
  days: number
}

function certificate({ subject, issuer, publicKey, signer, extensions, days }: CertificateParts): string {
  const nowMs = Date.now()
  const algorithm = sequence(oid(OID.ecdsaWithSha256))
  const serial = randomBytes(16)
  serial[0] = (serial[0] ?? 0) & 0x7f
  const body = sequence(
    explicit(0, integer(Buffer.of(2))),
    integer(serial),
    algorithm,
    issuer,
    sequence(time(nowMs - EARLIER_MS), time(nowMs + days * DAY_MS)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    explicit(3, sequence(...extensions)),
  )
  const whole = sequence(body, algorithm, bitString(sign('sha256', body, signer)))
  const lines = whole.toString('base64').match(/.{1,64}/g) ?? []
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`
}

function nameOf(commonName: string, organization: readonly string[]): Buffer {
  const part = (type: string, text: string): Buffer => set(sequence(oid(type), utf8String(text)))
  return sequence(...organization.map((name) => part(OID.organization, name)), part(OID.commonName, commonName))
}

function extension(type: string, value: Buffer, { critical = false } = {}): Buffer {
  return sequence(oid(type), ...(critical ? [yes()] : []), octetString(value))
}

function usageExtension({ bits, unused }: { bits: number; unused: number }): Buffer {
  return extension(OID.keyUsage, bitString(Buffer.of(bits), unused), { critical: true })
}

/** The first method of RFC 5280 §4.2.1.2. */
function keyIdentifier(key: KeyObject): Buffer {
  // The last 65 bytes of a P-256 SubjectPublicKeyInfo are the point itself.
  return createHash('sha1')
    .update(key.export({ type: 'spki', format: 'der' }).subarray(-65))
    .digest()
}

function generalName(name: string): Buffer {
  return isIP(name) === 0 ? implicit(2, Buffer.from(name, 'ascii')) : implicit(7, addressBytes(name))
}

function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number))
  const halves = address.split('::').map((half) => half.split(':').filter((group) => group !== ''))
  const [left = [], right = []] = halves
  const zeros = Array.from({ length: 8 - left.length - right.length }, () => '0')
  return Buffer.from([...left, ...zeros, ...right].map((group) => group.padStart(4, '0')).join(''), 'hex')
}

function pemOf(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }).toString()
}
