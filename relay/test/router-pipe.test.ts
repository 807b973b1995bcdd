// SPDX-License-Identifier: Apache-2.0
// Pipes between two real media workers, one of which goes at the worst moment.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { createWorker } from 'mediasoup'
import { pipeRouters } from '../src/sfu/router-pipe.ts'

const OPUS = { mimeType: 'audio/opus', clockRate: 48_000, channels: 2 } as const

test('a worker that ends while its pipe is being paused does not end the relay with "Channel closed"', async (t) => {
  const [near, far] = await Promise.all([createWorker(), createWorker()])
  t.after(() => {
    near.close()
    far.close()
  })
  const options = { mediaCodecs: [{ kind: 'audio' as const, ...OPUS }] }
  const [from, router] = await Promise.all([near.createRouter(options), far.createRouter(options)])
  const transport = await from.createPlainTransport({ listenInfo: { protocol: 'udp', ip: '127.0.0.1' } })
  const rtpParameters = { codecs: [{ ...OPUS, payloadType: 111 }], encodings: [{ ssrc: 1 }] }
  const { id } = await transport.produce({ kind: 'audio', rtpParameters })
  const { pipeConsumer, pipeProducer } = await pipeRouters(from, { producerId: id, router })
  assert.ok(pipeConsumer && pipeProducer)

  await pipeConsumer.pause()
  assert.equal((await pipeProducer.dump()).paused, true)
  await pipeConsumer.resume()
  assert.equal((await pipeProducer.dump()).paused, false)

  pipeConsumer.observer.once('pause', () => far.close())
  await pipeConsumer.pause()
  // A rejection that nobody handles fails the test by then.
  await setImmediate()
  assert.ok(pipeConsumer.closed)
})
