// SPDX-License-Identifier: Apache-2.0
// Keeps a certificate for the public address: asks the host once, orders it, and renews it at half its lifetime.

import { X509Certificate } from 'node:crypto'
import { readFile, rm } from 'node:fs/promises'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { backoffMs, messageOf, pause, replaceFile } from '@nestri/runtime'
import { acmeFiles, LETS_ENCRYPT, orderCertificate } from './acme.ts'
import type { PublicAddress } from './router.ts'

export interface PublicCertificateOptions {
  folder: string
  acmeUrl: string | undefined
  /** Where this machine can answer requests to the public port 80. */
  httpPort: number
  /** Makes those requests arrive. Rejects if it cannot. */
  open80?: (inside: number) => Promise<AsyncDisposable | undefined>
  onStatus: (line: string) => void
}

/** Let's Encrypt allows five failures an hour. */
const RETRY = { baseMs: 900_000, maxMs: 6 * 3_600_000 }
/** The relay reads the file every second. */
const RELOAD_MS = 1_200

/**
 * Whether the host agrees to a certificate. The answer is kept, and without a terminal nobody is asked.
 */
export async function hasConsent(
  { dataFolder, isTerminal }: { dataFolder: string; isTerminal: boolean },
  { agreeTos, acmeUrl = LETS_ENCRYPT }: { agreeTos: boolean; acmeUrl: string | undefined },
  signal: AbortSignal,
): Promise<boolean> {
  const file = join(dataFolder, `consent-${new URL(acmeUrl).hostname}`)
  const kept = agreeTos ? undefined : await readFile(file, 'utf8').catch(() => undefined)
  if (kept !== undefined || !(agreeTos || isTerminal)) return kept?.trim() === 'yes'
  const agrees = agreeTos || (await ask(acmeUrl, signal))
  await replaceFile(file, agrees ? 'yes\n' : 'no\n')
  return agrees
}

async function ask(acmeUrl: string, signal: AbortSignal): Promise<boolean> {
  const [authority, terms] =
    acmeUrl === LETS_ENCRYPT ? ["Let's Encrypt", ' (https://letsencrypt.org/repository/)'] : [acmeUrl, '']
  using terminal = createInterface({ input: process.stdin, output: process.stdout, terminal: false })
  const question = `A certificate from ${authority} saves your friends a browser warning. Your public address or name
then stays in a public log for good, and you accept its terms${terms}.
Get one? [y/N] `
  return /^y(es)?$/i.test((await terminal.question(question, { signal })).trim())
}

export class PublicCertificate {
  readonly #options: PublicCertificateOptions
  #failure: { address: string; count: number; retryAtMs: number; reason: string } | undefined

  constructor(options: PublicCertificateOptions) {
    this.#options = options
  }

  /** Orders one if it is time. Returns why there is no valid certificate; undefined = there is. */
  async check({ address, pagePort }: PublicAddress): Promise<string | undefined> {
    const { folder, onStatus } = this.#options
    const { certFile } = acmeFiles(folder)
    const state = certificateState(await readFile(certFile).catch(() => undefined), address, Date.now())
    if (state === 'fresh') return undefined
    const failure = this.#failure?.address === address ? this.#failure : undefined
    if (failure === undefined || Date.now() >= failure.retryAtMs) {
      try {
        await this.#order(address, pagePort)
        this.#failure = undefined
        onStatus(`certificate for ${address} ${state === 'due' ? 'renewed' : 'issued'}`)
        return undefined
      } catch (error) {
        const count = failure?.count ?? 0
        this.#failure = {
          address,
          count: count + 1,
          retryAtMs: Date.now() + backoffMs(count, RETRY),
          reason: messageOf(error),
        }
        if (state === 'due') onStatus(`the certificate could not be renewed yet: ${messageOf(error)}`)
      }
    }
    if (state === 'due') return undefined
    // The relay then shows the self-signed one, whose fingerprint the host can tell his friends.
    await rm(certFile, { force: true })
    return this.#failure?.reason
  }

  async #order(address: string, pagePort: number): Promise<void> {
    const { folder, acmeUrl: directoryUrl = LETS_ENCRYPT, open80 } = this.#options
    const httpPort = pagePort === 443 ? undefined : this.#options.httpPort
    await using _port = httpPort === undefined ? undefined : await open80?.(httpPort)
    await orderCertificate({ directoryUrl, folder, address, httpPort })
    await pause(RELOAD_MS)
  }
}

/** `none` also for one that has expired, is damaged, or is for another address. Pure. */
export function certificateState(
  pem: Buffer | undefined,
  address: string,
  nowUnixMs: number,
): 'none' | 'fresh' | 'due' {
  try {
    const certificate = new X509Certificate(pem ?? '')
    const [from, to] = [certificate.validFromDate.getTime(), certificate.validToDate.getTime()]
    const match = isIP(address) === 0 ? certificate.checkHost(address) : certificate.checkIP(address)
    if (match === undefined || nowUnixMs >= to) return 'none'
    return nowUnixMs < (from + to) / 2 ? 'fresh' : 'due'
  } catch {
    return 'none'
  }
}
