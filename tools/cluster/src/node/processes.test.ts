// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { pause, processEntry, waitFor } from '@nestri/runtime'
import { endNode, initOf, SUPERVISOR } from './processes.ts'

const skip = process.getuid?.() !== 0 && 'a PID namespace needs root'

test('ending a node waits for a process that is slow to go', { skip }, async (t) => {
  const folder = `/nonexistent/node-${process.pid}`
  const node = spawn('unshare', ['--pid', '--fork', '--kill-child', 'sh', '-c', 'sleep 60; :', SUPERVISOR, folder])
  t.after(() => node.kill('SIGKILL'))
  const init = await waitFor(async () => await initOf(folder), { what: 'the first process', deadlineMs: 10_000 })
  // While this parent is stopped, nobody collects its child, and the namespace cannot end.
  const parent = spawn('nsenter', [`--pid=/proc/${init}/ns/pid`, 'sh', '-c', 'echo; exec sleep 60'])
  t.after(() => parent.kill('SIGKILL'))
  await once(parent.stdout, 'data')
  parent.kill('SIGSTOP')
  const isInitLeft = endNode(folder).then(() => processEntry(init) !== undefined)
  await Promise.race([isInitLeft, pause(300)])
  parent.kill('SIGCONT')
  assert.equal(await isInitLeft, false)
})
