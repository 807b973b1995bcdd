// SPDX-License-Identifier: Apache-2.0
// The portal's store against real servers on one folder. Each request for a pod starts another server.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { createLogger, hashOf } from '@nestri/runtime'
import { ResultsClient, serveResults } from './http.ts'
import { ClusterResultStore } from './store.ts'

const [FIRST, SECOND] = ['portal-00000000000a', 'portal-00000000000b']
const log = createLogger('test', 'silent')

function openStore(): Disposable & {
  store: ClusterResultStore
  path: string
  pods: { port: number; evict: () => void }[]
} {
  const stack = new DisposableStack()
  const { path } = stack.use(fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-results-')))
  const pods: { port: number; evict: () => void }[] = []
  const store = new ClusterResultStore(async (_signal, use) => {
    const [end, listening] = [new AbortController(), Promise.withResolvers<number>()]
    const listen = { port: 0, host: '127.0.0.1' }
    void serveResults(path, {
      tokenHash: hashOf('token'),
      listen,
      onListening: listening.resolve,
      signal: end.signal,
      log,
    })
    const port = await listening.promise
    pods.push({ port, evict: () => end.abort() })
    await use({ host: listen.host, port, token: 'token' })
    end.abort()
  })
  stack.use(store)
  return { store, path, pods, [Symbol.dispose]: () => stack.dispose() }
}

async function read(
  store: ClusterResultStore,
  start: number,
  bytes: number,
  allBytes = 10,
): Promise<string | undefined> {
  let text: string | undefined
  await store.read({ session: FIRST, start, bytes, allBytes }, async (chunks) => {
    text = String(await buffer(chunks))
  })
  return text
}

const digits = (): Readable => Readable.from([Buffer.from('0123456789')])

test('stores, reads and removes through one pod, and replaces a pod that was evicted', async () => {
  using site = openStore()
  const { store, path, pods } = site
  for (const session of [FIRST, SECOND]) await store.put(session, digits)
  assert.deepEqual(
    [await read(store, 2, 3), await read(store, 10, 0), await read(store, 0, 1, 11)],
    ['234', '', undefined],
  )
  assert.equal(pods.length, 1)
  pods[0]?.evict()
  for (const name of [`${FIRST}.part`, 'lost+found']) fs.writeFileSync(join(path, name), '')
  assert.deepEqual(await store.retain([SECOND, 'portal-00000000000c']), [SECOND])
  assert.deepEqual([fs.readdirSync(path), pods.length], [['lost+found', SECOND], 2])
  assert.equal(await read(store, 0, 1), undefined)
})

test('refuses a wrong token and a name that is no session, and keeps the old content if an upload breaks', async () => {
  using site = openStore()
  const { store, pods } = site
  await store.put(FIRST, digits)
  const stranger = new ResultsClient({ host: '127.0.0.1', port: pods[0]?.port ?? 0, token: 'wrong' })
  await assert.rejects(stranger.retain([]), /wrong token/)
  await assert.rejects(store.put('..%2Fx', digits), /not the id of a session/)
  const broken = async function* (): AsyncGenerator<Buffer> {
    yield Buffer.from('abc')
    throw new Error('broken')
  }
  await assert.rejects(store.put(FIRST, broken), /broken/)
  assert.equal(await read(store, 0, 10), '0123456789')
})
