// SPDX-License-Identifier: Apache-2.0
// The real media process without a room: its port, its refusals and its restart.

import assert from 'node:assert/strict'
import { createSocket, type RemoteInfo } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { createLogger, freePorts } from '@nestri/runtime'
import type { StreamEvent } from '../src/media/media.ts'
import { startMedia } from '../src/media/supervisor.ts'

const KEYS = {
  key: 'ab'.repeat(16),
  keyId: 1,
  videoPing: 'v'.repeat(16),
  audioPing: 'a'.repeat(16),
  connectData: 0xfedc_ba98,
}
const OPTIONS = { address: '127.0.0.1', env: {}, log: createLogger('test', 'silent'), onExit: ignore }
const timeout = 60_000

function ignore(): void {}

/** ENet's first datagram, for one channel. */
function connectDatagram(connectData: number): Buffer {
  const datagram = Buffer.alloc(52)
  datagram.write('8fff000182ff00010000ffff000005780000800000000001', 'hex')
  datagram.writeUInt32BE(connectData, 48)
  return datagram
}

test('answers from the address that the app used, and answers no stranger', { timeout }, async () => {
  const port = await freePorts()
  await using media = await startMedia({ ...OPTIONS, address: '0.0.0.0', port })
  await media.open(KEYS, ignore)
  await using app = createSocket('udp4')
  app.send(connectDatagram(1), port, '127.0.0.2')
  app.send(connectDatagram(KEYS.connectData), port, '127.0.0.3')
  const [, from] = (await once(app, 'message')) as [Buffer, RemoteInfo]
  assert.equal(from.address, '127.0.0.3')
})

test('names a taken port and a packet size out of bounds', { timeout }, async () => {
  const port = await freePorts()
  await using media = await startMedia({ ...OPTIONS, port })
  await assert.rejects(startMedia({ ...OPTIONS, port }), { code: 'ERR_PORT_IN_USE', message: /already in use/ })
  const stream = await media.open(KEYS, ignore)
  await assert.rejects(
    stream.play({ packetBytes: 16, audioPacketMs: 5, widthPixels: 2, heightPixels: 2 }),
    /packetBytes/,
  )
})

test('a killed process ends its streams and is replaced', { timeout }, async (t) => {
  const onExit = t.mock.fn()
  await using media = await startMedia({ ...OPTIONS, port: await freePorts(), onExit })
  const { promise, resolve } = Promise.withResolvers<StreamEvent>()
  await media.open(KEYS, resolve)
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ')
  const child = children.find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('media/main'))
  process.kill(Number(child), 'SIGKILL')
  assert.equal((await promise).type, 'ended')
  await assert.rejects(media.open(KEYS, ignore), /restarting/)
  while ((await media.open(KEYS, ignore).catch(ignore)) === undefined) await sleep(50, undefined, { signal: t.signal })
  assert.equal(onExit.mock.callCount(), 1)
})
