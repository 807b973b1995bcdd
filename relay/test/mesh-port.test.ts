// SPDX-License-Identifier: Apache-2.0
// HTTP, WebSockets and other relays on the one port of a real relay, with and without a certificate.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { waitFor, withDeadline } from '@nestri/runtime'
import { inviteClaims, type RelayProcess, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { WebSocket } from 'ws'
import { upgradeRefusal } from './support/ask.ts'
import { aFolder, startNode } from './support/mesh-node.ts'

const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
const HELLO = '\u0013/multistream/1.0.0\n'

function idOf({ log }: RelayProcess): string {
  const line = log.find((text) => text.includes('relay is in the mesh')) ?? '{}'
  return (JSON.parse(line) as { peer: string }).peer
}

/** Lets relays come by TCP and by WebSocket, and a viewer beside them. */
async function assertShared(relay: RelayProcess): Promise<void> {
  const endpoints = [`127.0.0.1:${relay.port}`, `/ip4/127.0.0.1/tcp/${relay.port}/ws`]
  for (const endpoint of endpoints) {
    await using node = await startNode({ keys: relay.keys.folder, peers: [endpoint] })
    await waitFor(() => node.host.peers.includes(idOf(relay)), { what: `the relay at ${endpoint}`, deadlineMs: 20_000 })
  }
  using viewer = new TestViewer({
    url: relay.url,
    room: 'demo',
    token: await relay.keys.sign(inviteClaims('demo', 'player')),
  })
  await viewer.message('welcome')
}

test('a relay without a certificate serves pages, viewers and relays on one port', async () => {
  await using relay = await startRelay(MESH)
  assert.equal(await (await fetch(`${relay.url}/health`)).text(), 'ok')
  await assertShared(relay)
  const before = idOf(relay)
  await relay.crashAndRestart()
  assert.equal(idOf(relay), before)
})

test('one with a certificate, too, and relays may come without TLS', async () => {
  await using folder = await aFolder()
  const [cert, key] = [join(folder.path, 'tls.crt'), join(folder.path, 'tls.key')]
  const args = ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '1']
  await promisify(execFile)('openssl', [...args, '-subj', '/CN=relay', '-keyout', key, '-out', cert])
  await using relay = await startRelay({ ...MESH, NESTRI_TLS_CERT: cert, NESTRI_TLS_KEY: key, NESTRI_PLAIN: 'deny' })
  await assertShared(relay)
  const socket = new WebSocket(`wss://127.0.0.1:${relay.port}/ws`, { rejectUnauthorized: false })
  await withDeadline(once(socket, 'open'), 15_000, 'the socket')
  socket.send(Buffer.from(HELLO))
  let answer = ''
  socket.on('message', (part: Buffer) => {
    answer += part.toString()
  })
  await waitFor(() => answer === HELLO, { what: 'the answer', deadlineMs: 15_000 })
  socket.terminate()
})

test('a relay that stands alone knows nothing of a mesh', async () => {
  await using relay = await startRelay({ NESTRI_MESH: 'off' })
  assert.deepEqual(await upgradeRefusal(relay.url, '/ws'), { status: 404, code: 'ERR_NOT_FOUND' })
  assert.equal(idOf(relay), undefined)
})
