// SPDX-License-Identifier: Apache-2.0
// The gateway's key, certificate and secret. Apps pin the certificate, so the files are made once and never replaced.

import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { GATEWAY_FILES } from '@nestri/protocol'
import { EXIT_CONFIG, ExitError, makeFolder, replaceFile } from '@nestri/runtime'
import { readCertificate, readIfPresent } from '../network/key-files.ts'

/** Fixed dates, because the clock of this machine or of a TV may be wrong. */
const VALIDITY = { notBefore: new Date('2000-01-01Z'), notAfter: new Date('2099-12-31Z') }
const SECRET = /^[!-~]{16,}$/

export interface GatewayKeys {
  folder: string
  /** By which the portal knows the gateway. */
  secret: string
}

/**
 * The keys in the data folder, which backups hold and sandboxes hide. Call it with the library's lock.
 * @throws {ExitError} 78 if a file is missing or damaged
 */
export async function keptGatewayKeys(dataFolder: string): Promise<GatewayKeys> {
  const folder = join(dataFolder, 'moonlight')
  if (!existsSync(folder)) await makeKeys(folder)
  const damaged = (problem: string): ExitError =>
    new ExitError(
      EXIT_CONFIG,
      `${folder} ${problem}. Restore it from a backup, or remove the folder and pair all Moonlight apps again.`,
    )
  const files = { keyFile: join(folder, GATEWAY_FILES.key), certFile: join(folder, GATEWAY_FILES.certificate) }
  if ((await readCertificate(files))?.publicKey.asymmetricKeyType !== 'rsa')
    throw damaged(`has no RSA key ${GATEWAY_FILES.key} with its certificate ${GATEWAY_FILES.certificate}`)
  const secret = (await readIfPresent(join(folder, GATEWAY_FILES.secret))).trim()
  if (!SECRET.test(secret)) throw damaged(`has no file ${GATEWAY_FILES.secret} of 16 or more ASCII characters`)
  return { folder, secret }
}

/** The folder appears whole, so an interrupted first start does not look like damage. */
async function makeKeys(folder: string): Promise<void> {
  const { selfSign } = await import('../network/self-signed.ts')
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()
  const draft = `${folder}.part`
  await makeFolder(draft, { mode: 0o700 })
  await replaceFile(join(draft, GATEWAY_FILES.key), key)
  await replaceFile(join(draft, GATEWAY_FILES.certificate), await selfSign(key, ['nestri'], VALIDITY))
  await replaceFile(join(draft, GATEWAY_FILES.secret), randomBytes(32).toString('base64url'))
  await rename(draft, folder)
}
