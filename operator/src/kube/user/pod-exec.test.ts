// SPDX-License-Identifier: Apache-2.0
// The faults of a connection. e2e/cluster/backup.test.ts runs programs on real kubelets.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { after, test } from 'node:test'
import { WebSocketServer } from 'ws'
import { execInPod } from './pod-exec.ts'

const server = new WebSocketServer({
  host: '127.0.0.1',
  port: 0,
  verifyClient: ({ req }, done) => done(!req.url?.includes('refused'), 403, '{"message":"a policy forbids it"}'),
})
server.on('connection', (socket) => socket.send(Buffer.from('\x01half'), () => socket.close()))
await once(server, 'listening')
after(() => server.close())

async function exec(name: string) {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const access = { server: url, namespace: '', credentials: async () => ({ headers: {}, tls: {} }) }
  return await execInPod(access, { namespace: 'play', name, container: 'files' }, ['tar'], new AbortController().signal)
}

test('a connection that ends without an exit status is a failure', async () => {
  using program = await exec('lost')
  assert.equal(await text(program.stdout), 'half')
  assert.equal((await program.ended).failure, 'the connection to the pod was lost')
})

test("a refusal has the server's reason", async () => {
  await assert.rejects(exec('refused'), /pod refused: a policy forbids it/)
})
