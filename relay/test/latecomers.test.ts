// SPDX-License-Identifier: Apache-2.0
// The relay relies on this. Otherwise mediasoup would keep a departed viewer's connection for the life of the worker.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createWorker } from 'mediasoup'

test('nothing is created in a transport or router that was closed meanwhile', async (t) => {
  const worker = await createWorker({ logLevel: 'warn' })
  t.after(() => worker.close())
  const router = await worker.createRouter()
  const open = async (): ReturnType<typeof router.createPipeTransport> =>
    await router.createPipeTransport({ listenInfo: { protocol: 'udp', ip: '127.0.0.1' }, enableSctp: true })
  const [here, there] = [await open(), await open()]
  const source = await here.produceData({ sctpStreamParameters: { streamId: 1, ordered: true } })
  assert.equal(source.closed, false)

  const late = [
    there.produceData({ sctpStreamParameters: { streamId: 1, ordered: true } }),
    there.consumeData({ dataProducerId: source.id }),
  ]
  there.close()
  await Promise.all(late.map(async (part) => await assert.rejects(part, /Transport closed/)))
  assert.equal(source.closed, false)

  const transport = open()
  router.close()
  await assert.rejects(transport, /Router closed/)
})
