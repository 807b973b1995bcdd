// SPDX-License-Identifier: Apache-2.0
// The self-signed certificate of `--lan`. Keyboard lock, clipboard and gamepads need a secure context, and no CA signs
// for private addresses. It is stored and reused, so that a browser's exception for it stays valid.

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { missingPrograms, NestriError, NOT_INSTALLED } from '@nestri/protocol'
import { describeExit, makeFolder, spawnChild, replaceFile } from '@nestri/runtime'

export interface Certificate {
  certFile: string
  keyFile: string
  /** SHA-256, as browsers show it: `AB:CD:...`. */
  fingerprint: string
}

const DAY_MS = 24 * 3600 * 1000
/** Lifetime in days; Safari takes none beyond 398. */
const LIFETIME_DAYS = 397
/** It begins so many days ago: clocks of other devices, and of this one tomorrow, may be behind. */
const BEGUN_DAYS = 30
/** A certificate that ends sooner is replaced. */
const REMAINING_MS = 7 * DAY_MS
const OPENSSL_MS = 20_000

export interface CertificateOptions {
  /** Folder that keeps it. */
  folder: string
  /** Addresses and names that it is made for, beside this machine's own names. */
  addresses: readonly string[]
  nowUnixMs: number
  path: string
}

/**
 * The kept certificate, or a new one.
 * @throws {NestriError} ERR_PROGRAM_MISSING or ERR_CERTIFICATE
 */
export async function openCertificate(options: CertificateOptions): Promise<Certificate> {
  const { folder, nowUnixMs } = options
  const kept = await readCertificate(folder)
  if (kept !== undefined && isValid(kept, nowUnixMs)) return found(folder, kept)
  await makeFolder(folder, { mode: 0o700 })
  await makeCertificate(options)
  const made = await readCertificate(folder)
  if (made === undefined)
    throw new NestriError('ERR_CERTIFICATE', { detail: `${folder} contains no readable certificate` })
  return found(folder, made)
}

function isValid({ validFrom, validTo }: X509Certificate, nowUnixMs: number): boolean {
  return Date.parse(validFrom) <= nowUnixMs && Date.parse(validTo) - nowUnixMs > REMAINING_MS
}

function found(folder: string, { fingerprint256 }: X509Certificate): Certificate {
  return { ...files(folder), fingerprint: fingerprint256 }
}

function files(folder: string): { certFile: string; keyFile: string } {
  return { certFile: join(folder, 'lan-cert.pem'), keyFile: join(folder, 'lan-key.pem') }
}

async function readCertificate(folder: string): Promise<X509Certificate | undefined> {
  const { certFile, keyFile } = files(folder)
  try {
    const certificate = new X509Certificate(await readFile(certFile))
    // A crash between the two writes leaves a key and a certificate that do not belong together.
    return certificate.checkPrivateKey(createPrivateKey(await readFile(keyFile))) ? certificate : undefined
  } catch {
    return undefined
  }
}

async function makeCertificate(options: CertificateOptions): Promise<void> {
  const { certFile, keyFile } = files(options.folder)
  const draft = await mkdtemp(join(options.folder, 'making-'))
  try {
    await writeFile(join(draft, 'issued'), '')
    await writeFile(join(draft, 'authority.cnf'), authority(options.addresses))
    const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', 'key.pem']
    const subject = ['-subj', '/O=Nestri/CN=Nestri on this machine']
    await openssl(['req', '-new', ...newKey, ...subject, '-out', 'request.pem'], draft, options)
    const begunUnixMs = options.nowUnixMs - BEGUN_DAYS * DAY_MS
    const dates = [
      ...['-startdate', openSslTime(begunUnixMs)],
      ...['-enddate', openSslTime(begunUnixMs + LIFETIME_DAYS * DAY_MS)],
    ]
    const self = ['-selfsign', '-batch', '-notext', '-config', 'authority.cnf', '-keyfile', 'key.pem']
    await openssl(['ca', ...self, ...dates, '-in', 'request.pem', '-out', 'cert.pem'], draft, options)
    await replaceFile(keyFile, await readFile(join(draft, 'key.pem')))
    await replaceFile(certFile, await readFile(join(draft, 'cert.pem')))
  } finally {
    await rm(draft, { recursive: true, force: true })
  }
}

/** `20260131235959Z`. */
function openSslTime(unixMs: number): string {
  return `${new Date(unixMs).toISOString().replaceAll(/[-:T]|\..*/g, '')}Z`
}

/** Configuration of an authority: only as one does the program date a certificate back. */
function authority(addresses: readonly string[]): string {
  const names = [
    'DNS:localhost',
    ...['127.0.0.1', '::1', ...addresses].map((one) => `${isIP(one) === 0 ? 'DNS' : 'IP'}:${one}`),
  ]
  return `[ca]
default_ca = here
[here]
database = issued
new_certs_dir = .
rand_serial = yes
default_md = sha256
policy = any
x509_extensions = server
[any]
organizationName = optional
commonName = optional
[server]
basicConstraints = critical,CA:FALSE
extendedKeyUsage = serverAuth
subjectAltName = ${names.join(',')}
`
}

/** @throws {NestriError} ERR_PROGRAM_MISSING or ERR_CERTIFICATE */
async function openssl(args: readonly string[], cwd: string, { path }: CertificateOptions): Promise<void> {
  const program = spawnChild({ name: 'openssl', command: 'openssl', args, cwd, env: { PATH: path }, stdin: 'ignore' })
  const timer = setTimeout(() => program.signal('SIGKILL'), OPENSSL_MS)
  const status = await program.exited
  clearTimeout(timer)
  if (status.code === 0) return
  if (status.code === 127) throw missingPrograms([{ program: 'openssl', part: 'relay', problem: NOT_INSTALLED }])
  throw new NestriError('ERR_CERTIFICATE', { detail: program.stderrTail().at(-1) ?? describeExit(status) })
}
