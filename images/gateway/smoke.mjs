// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The gateway loads its addon, answers an app while its relay is away, and stops in order.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'

const MAKE_KEYS = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=Nestri -keyout -'
const START = `cd /tmp; echo "$KEY" >tls.key; echo "$CERTIFICATE" >tls.crt; echo made-up-made-up-made-up >secret
  exec tini -- node /opt/nestri/gateway/dist/src/main.js`

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, freePort, until }) {
  const withoutKeys = await start('gateway')
  assert.notEqual((await withoutKeys.ended).code, 0)
  assert.match(withoutKeys.lines.join('\n'), /\/etc\/nestri\/gateway/)

  const pem = execFileSync('openssl', MAKE_KEYS.split(' '), { encoding: 'utf8', stdio: 'pipe' })
  const [KEY, CERTIFICATE] = pem.split(/(?=-----BEGIN CERTIFICATE)/)
  const port = await freePort()
  const env = {
    KEY,
    CERTIFICATE,
    NESTRI_GATEWAY_KEYS_DIR: '/tmp',
    NESTRI_GATEWAY_ADDRESS: '127.0.0.1',
    NESTRI_GATEWAY_LISTEN_PORT: String(port),
    NESTRI_GATEWAY_RELAY_URL: `http://127.0.0.1:${await freePort()}`,
  }
  const gateway = await start('gateway', { env, command: ['sh', '-ec', START] })
  const ask = async () => await (await fetch(`http://127.0.0.1:${port}/serverinfo`)).text()
  assert.match(await until('the server info', ask, 60_000, [gateway]), /<hostname>Nestri</)
  assert.equal(await gateway.stop(), 0, gateway.lines.join('\n'))
}
