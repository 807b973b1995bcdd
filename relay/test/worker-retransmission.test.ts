// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ROOT } from '@nestri/testing'
import { openPlainStream } from './support/plain-stream.ts'

const NACK = 1
/** One request names a packet and the 16 after it. */
const BURST = 17

test('a burst of lost packets is retransmitted whole, before the next packet', async () => {
  await using stream = await openPlainStream()
  await stream.forward(BURST)
  const lost = stream.media.map(({ payload }) => payload)
  const request = Buffer.alloc(4, 0xff)
  request.writeUInt16BE(stream.media[0]?.sequence ?? 0)
  stream.sendFeedback(NACK, request)
  await stream.forward(1)
  assert.deepEqual(
    stream.rtx.map(({ payload }) => payload.subarray(2)),
    lost,
  )
})

// A running worker has spare bytes after most packets, so only its class shows the overrun.
test('encoding a retransmission writes nothing beyond the packet', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-rtx-'))
  const source = `${ROOT}node_modules/mediasoup/worker`
  const run = (program: string, ...args: string[]) => execFileSync(program, args, { cwd: source, encoding: 'utf8' })
  const style = ['--cpp', '--cpp-field-case-style', 'lower', '--scoped-enums', '--filename-suffix', '']
  run('flatc', ...style, '-o', `${folder.path}/FBS`, ...globSync('fbs/*.fbs', { cwd: source }))
  const headers = ['include', folder.path, `${ROOT}relay/worker/subprojects/unordered-dense/include`]
  const sources = ['src/RTC/RTP/Packet.cpp', 'src/RTC/Serializable.cpp', 'src/MediaSoupErrors.cpp']
  const program = `${folder.path}/rtx-bounds`
  run(
    'c++',
    ...headers.map((path) => `-I${path}`),
    ...sources.flatMap((path) => ['-include', path]),
    // The rest of the worker is never called.
    '-Wl,--unresolved-symbols=ignore-all',
    '-static',
    '-std=c++20',
    '-w',
    '-DMS_LITTLE_ENDIAN',
    `${ROOT}relay/worker/tests/rtx_bounds.cpp`,
    `-o${program}`,
  )
  assert.equal(run(program), 'safe')
})
