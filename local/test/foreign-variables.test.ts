// SPDX-License-Identifier: Apache-2.0
// The real launcher in a shell whose variables are meant for other programs, as inside a cluster.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { parseMessage, relayEnv, relayToViewer, SIGNALING_VERSION, streamerEnv, variableNames } from '@nestri/protocol'
import { ROOT } from '../src/config.ts'
import { line, startLauncher } from './support/launcher.ts'

const ROOM = join(ROOT, 'examples/test-pattern.yaml')
const folder = mkdtempSync(join(tmpdir(), 'nestri-variables-'))
after(() => rmSync(folder, { recursive: true }))

/** The ICE servers that the relay names to whoever opens the link. */
async function iceServersOf(link: string): Promise<unknown> {
  const { host, searchParams, hash } = new URL(link)
  const socket = new WebSocket(`ws://${host}/signal`)
  await once(socket, 'open')
  const token = new URLSearchParams(hash.slice(1)).get('token')
  socket.send(JSON.stringify({ type: 'hello', version: SIGNALING_VERSION, room: searchParams.get('room'), token }))
  const [{ data }] = (await once(socket, 'message')) as [{ data: string }]
  socket.close()
  const welcome = parseMessage(relayToViewer, data)
  return welcome.type === 'welcome' ? welcome.iceServers : welcome
}

test('a room starts where Kubernetes has set METRICS_PORT and its kin, and a STUN server gets port 3478', async () => {
  const names = new Set([relayEnv, streamerEnv].flatMap(variableNames))
  const foreign = [...names].filter((name) => !name.startsWith('NESTRI_') && name !== 'STUN_SERVER')
  assert.ok(foreign.includes('METRICS_PORT'))
  const env = Object.fromEntries(foreign.map((name, i) => [name, `${i % 2 === 0 ? 'tcp' : 'udp'}://127.0.0.1:9`]))
  const others = { KUBERNETES_PORT: 'tcp://127.0.0.1:9', STUN_SERVER: '127.0.0.1' }
  await using launcher = startLauncher(folder, [ROOM], { ...env, ...others })
  const [link = ''] = /http\S+/.exec(await line(launcher, /Play +http/)) ?? []
  assert.deepEqual(
    launcher.out.filter((text) => text.includes('is ignored')),
    foreign.map((name) => `Note: ${name}=${env[name]} is ignored, because it is the address of another service.`),
  )
  assert.deepEqual(await iceServersOf(link), [{ urls: ['stun:127.0.0.1:3478'] }])
})

test("other wrong values, and an address in a variable of Nestri's own, stay errors", async () => {
  const wrong = { METRICS_PORT: 'http://127.0.0.1:9', NESTRI_WORKERS: 'tcp://127.0.0.1:9', STUN_SERVER: '3478' }
  await using launcher = startLauncher(folder, [ROOM], wrong)
  assert.equal((await launcher.child.exited).code, 78)
  for (const [name, value] of Object.entries(wrong)) {
    assert.ok(launcher.err.join('\n').includes(`${name}=${value} is not valid`), name)
  }
})
