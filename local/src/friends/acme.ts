// SPDX-License-Identifier: Apache-2.0
// Orders one certificate from an ACME authority (RFC 8555), for a name or a bare address (RFC 8738).

import { once } from 'node:events'
import { readFile, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { replaceFile } from '@nestri/runtime'
import type { Authorization, Client, crypto as AcmeCrypto } from 'acme-client'

export const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory'

export interface Order {
  directoryUrl: string
  /** Keeps the keys and the certificate. */
  folder: string
  address: string
  /** Where the authority's request to port 80 arrives; undefined = it asks the relay, at port 443. */
  httpPort: number | undefined
}

export function acmeFiles(folder: string): { certFile: string; keyFile: string } {
  return { certFile: join(folder, 'certificate.pem'), keyFile: join(folder, 'certificate-key.pem') }
}

/** Replaces the certificate file. The key stays, so the relay never reads half a pair. Rejects with the authority's reason. */
export async function orderCertificate(order: Order): Promise<void> {
  const { directoryUrl, folder, address } = order
  // It is large, and most starts order nothing.
  const { default: acme } = await import('acme-client')
  // The library would wait out a rate limit, which can take days.
  Object.assign(acme.axios.defaults, { timeout: 20_000, acmeSettings: { retryMaxAttempts: 0 } })
  const accountKey = await keptKey(join(folder, 'account-key.pem'), acme.crypto)
  const client = new acme.Client({ directoryUrl, accountKey, backoffMin: 500, backoffMax: 10_000 })
  // For a known key the library sends this as an update, which must not be empty.
  await client.createAccount({ termsOfServiceAgreed: true, contact: [] })
  // Let's Encrypt signs an address only with this profile.
  const subject =
    isIP(address) === 0
      ? { identifiers: [{ type: 'dns', value: address }] }
      : { identifiers: [{ type: 'ip', value: address }], profile: 'shortlived' }
  const placed = await client.createOrder(subject)
  for (const authorization of await client.getAuthorizations(placed)) {
    if (authorization.status !== 'valid') await prove(client, acme.crypto, authorization, order)
  }
  const { certFile, keyFile } = acmeFiles(folder)
  // No common name: an address is refused there.
  const [, request] = await acme.crypto.createCsr({ altNames: [address] }, await keptKey(keyFile, acme.crypto))
  await replaceFile(certFile, await client.getCertificate(await client.finalizeOrder(placed, request)))
}

async function prove(
  client: Client,
  crypto: typeof AcmeCrypto,
  authorization: Authorization,
  order: Order,
): Promise<void> {
  const { httpPort, folder } = order
  const wanted: string = httpPort === undefined ? 'tls-alpn-01' : 'http-01'
  const challenge = authorization.challenges.find(({ type }) => type === wanted)
  if (challenge === undefined) throw new Error(`the authority does not offer ${wanted}`)
  const answer = await client.getChallengeKeyAuthorization(challenge)
  await using stack = new AsyncDisposableStack()
  if (httpPort === undefined) {
    const file = `${acmeFiles(folder).certFile}.challenge`
    const pair = await crypto.createAlpnCertificate(authorization, answer, await crypto.createPrivateEcdsaKey())
    stack.defer(async () => await rm(file, { force: true }))
    await replaceFile(file, pair.join('\n'))
  } else {
    const server = createServer((_, response) => response.end(answer)).listen(httpPort)
    stack.defer(() => server.close().closeAllConnections())
    await once(server, 'listening')
  }
  await client.completeChallenge(challenge)
  await client.waitForValidStatus(challenge)
}

async function keptKey(file: string, crypto: typeof AcmeCrypto): Promise<Buffer> {
  try {
    return await readFile(file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    const key = await crypto.createPrivateEcdsaKey()
    await replaceFile(file, key)
    return key
  }
}
