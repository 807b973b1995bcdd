// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reachCondition, reachLines } from './reach.ts'

const HOME = { port: 47_989, home: '192.168.1.5' }
const PUBLIC = { ...HOME, publicAddress: 'games.example.org' }
const inside = HOME.port

for (const [title, reach, ok, message] of [
  ['names the usual port too', HOME, true, /host 192\.168\.1\.5:47989$/],
  ['names another port', { ...HOME, port: 48_000 }, true, /\.5:48000$/],
  ["names the router's port", { ...PUBLIC, pair: { inside, outside: 47_999 } }, true, /org:47999 elsewhere$/],
  ['says what to forward by hand', PUBLIC, true, /org:47989 elsewhere if you forward 47989\/tcp and 47989\/udp$/],
  ["reports the router's refusal", { ...PUBLIC, pair: { inside, problem: 'full' } }, false, /forward.*failed: full$/],
  ['reports a machine without IPv4', { ...HOME, home: undefined }, false, /need an IPv4 address/],
] as const) {
  test(title, () => {
    assert.equal(reachCondition(reach).ok, ok)
    assert.match(reachCondition(reach).message, message)
  })
}

test('mentions a firewall and a public relay only if they matter', () => {
  assert.deepEqual(reachLines({ ...HOME, home: '127.0.0.1' }), ['Moonlight apps add the host 127.0.0.1:47989.'])
  assert.match(
    reachLines({ ...HOME, usesPublicRelay: true }).join(),
    /firewall.*47989\/udp.*only on your local network/,
  )
})
