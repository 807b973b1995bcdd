// SPDX-License-Identifier: Apache-2.0
// Sign-in by the headers of an authenticating proxy. Node ports and games can go round the proxy, so it has to prove itself.

import type { IncomingHttpHeaders } from 'node:http'
import { NestriError } from '@nestri/protocol'
import type { PortalSettings } from '@nestri/protocol'
import { hashOf } from '../core/facts.ts'
import type { Identity } from '../core/provider-accounts.ts'
import { displayName } from './names.ts'

/** @throws {NestriError} ERR_PROXY_LOGIN */
export function proxyIdentity(headers: IncomingHttpHeaders, settings: PortalSettings): Identity {
  // Proxies send UTF-8, and Node reads Latin-1.
  const read = (name: string): string => Buffer.from(String(headers[name.toLowerCase()] ?? ''), 'latin1').toString()
  const basic = Buffer.from(/^Basic (\S+)$/i.exec(read('authorization'))?.[1] ?? '', 'base64').toString()
  const secret = settings.proxySecret
  // A user's id may have colons too. Comparing hashes tells nothing about the secret by its time.
  const isProxy = [read('x-nestri-proxy-secret'), basic.slice(-secret.length)].some(
    (sent) => hashOf(sent) === hashOf(secret),
  )
  const subject = read(settings.proxyUserHeader)
  if (secret === '' || !isProxy || subject === '') throw new NestriError('ERR_PROXY_LOGIN')
  const groups = read(settings.proxyGroupsHeader)
    .split(/[,|]/)
    .map((group) => group.trim())
    .filter((group) => group !== '')
  return { by: 'proxy', issuer: 'proxy', subject, name: displayName(read(settings.proxyNameHeader), subject), groups }
}
