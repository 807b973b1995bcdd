// SPDX-License-Identifier: Apache-2.0
// A public relay as a service, with its account and certificate from a simulated ACME authority. Its ports are fixed, so
// it needs a network of its own.

import { once } from 'node:events'
import { cpSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AcmeSimulator, issue, makeCa } from '@nestri/cluster'
import { printed } from './record-portal-client.ts'
import { recordUnit, startUnit } from './record-units.ts'

const UNIT = 'nestri-relay.service'
const AUTHORITY_PORT = 14_000
export const PUBLIC_NAME = 'relay.example.org'

/** Starts the authority, and the relay of the unit in `from` on the data in `home`. Resolves when it has a certificate. */
export async function openAcmeRelay(
  from: string,
  home: string,
  env: Record<string, string> = {},
): Promise<AsyncDisposable & Pick<AcmeSimulator, 'orders'>> {
  await using stack = new AsyncDisposableStack()
  const ca = await makeCa()
  const { certificatePem: cert, keyPem: key } = await issue(ca, {
    commonName: 'authority',
    sans: ['127.0.0.1'],
    days: 1,
  })
  const { listener, orders } = new AcmeSimulator(ca, () => Date.now())
  await once(stack.use(createServer({ cert, key }, listener).listen(AUTHORITY_PORT, '127.0.0.1')), 'listening')
  writeFileSync(join(home, 'ca.pem'), ca.certificatePem)
  const relay = stack.use(startUnit(join(from, UNIT), home, { NODE_EXTRA_CA_CERTS: join(home, 'ca.pem'), ...env }))
  await printed(relay, /(public relay ready)/)
  return Object.assign(stack.move(), { orders })
}

/** Writes the unit and `acme/`, its XDG_DATA_HOME, into `out`. */
export async function recordAcme(out: string): Promise<void> {
  using home = mkdtempDisposableSync(join(tmpdir(), 'nestri-record-'))
  const line = `relay --public --address ${PUBLIC_NAME} --agree-tos --acme-url https://127.0.0.1:${AUTHORITY_PORT}/dir`
  await recordUnit(join(out, UNIT), home.path, line.split(' '))
  await (await openAcmeRelay(out, home.path))[Symbol.asyncDispose]()
  cpSync(join(home.path, 'data'), join(out, 'acme'), { recursive: true })
}
