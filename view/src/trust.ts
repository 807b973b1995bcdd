// SPDX-License-Identifier: Apache-2.0
// Trust on first use for self-signed certificates, such as that of `--lan`. The player confirms each host and
// certificate once, as with ssh. The invite is not sent before that.

import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { connect, type ConnectionOptions } from 'node:tls'
import { replaceFile } from '@nestri/runtime'
import type { ViewConfig } from './config.ts'
import { failure } from './failure.ts'
import { keysOf } from './shortcuts.ts'
import { unreachable } from './signal.ts'

const CONNECT_MS = 8_000

/** How sockets to the relay are to be checked. `ask` resolves when the player has agreed. */
export async function trustRelay(
  relay: string,
  { trust, dataFolder }: ViewConfig,
  ask: (question: string) => Promise<void>,
): Promise<ConnectionOptions> {
  const url = new URL(relay)
  const certificate = url.protocol === 'https:' ? await unsignedCertificate(url) : undefined
  if (certificate === undefined) return {}
  const { fingerprint256: fingerprint } = certificate
  if (trust !== undefined && trust !== fingerprint.replaceAll(':', '')) {
    throw failure({
      code: 'ERR_UNTRUSTED',
      message: `${url.host} has a certificate that does not match --trust: ${fingerprint}`,
    })
  }
  const folder = join(dataFolder, 'nestri')
  const file = join(folder, 'trusted-relays')
  const known = (await readFile(file, 'utf8').catch(() => '')).split(/\r?\n/)
  const line = `${url.host} ${fingerprint}`
  if (!known.includes(line)) {
    const title = known.some((one) => one.startsWith(`${url.host} `))
      ? `The certificate of ${url.host} has changed`
      : `Trust ${url.host}?`
    const text = `Its certificate is not signed by a trusted authority. Press ${keysOf('trust')} if its host sees the same fingerprint:`
    if (trust === undefined) await ask([title, text, fingerprint.slice(0, 48), fingerprint.slice(48)].join('\n'))
    await replaceFile(file, [...known.filter((one) => one !== ''), line, ''].join('\n'))
  }
  return {
    ca: certificate.toString(),
    allowPartialTrustChain: true,
    checkServerIdentity: (_host, shown) =>
      shown.fingerprint256 === fingerprint ? undefined : new Error('its certificate has changed'),
  }
}

async function unsignedCertificate(url: URL): Promise<X509Certificate | undefined> {
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1')
  // Nothing is sent over it.
  const socket = connect({
    host,
    port: Number(url.port || 443),
    rejectUnauthorized: false,
    ...(isIP(host) ? {} : { servername: host }),
  })
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(CONNECT_MS) })
    return socket.authorized ? undefined : socket.getPeerX509Certificate()
  } catch (error) {
    throw unreachable(url.href, error)
  } finally {
    socket.destroy()
  }
}
