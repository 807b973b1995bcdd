// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { lock } from '@nestri/runtime'
import { leftOver, takeSnapshot } from './snapshot.ts'

test("another process's socket is a leftover, and the test's own is not", async (t) => {
  const name = `snapshot-${process.pid}`
  const before = takeSnapshot()
  await using _own = await lock(`${name}-own`)
  const child = spawn(process.execPath, ['-e', `net.createServer().listen('\\0nestri-${name}-other', console.log)`])
  t.after(() => child.kill())
  await once(child.stdout, 'data')

  const { sockets } = leftOver(before, takeSnapshot())
  assert.deepEqual(
    sockets.filter((socket) => socket.includes(name)),
    [`@nestri-${name}-other`],
  )
})
