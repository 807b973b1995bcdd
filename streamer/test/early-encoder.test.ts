// SPDX-License-Identifier: Apache-2.0
// The encoder process that a runner starts beside its desktop.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger, environmentOf, markedProcesses, waitFor } from '@nestri/runtime'
import { EarlyEncoder } from '../src/runner/early-encoder.ts'
import { ordinaryEnv } from './support/environment.ts'

const mark = `early-${process.pid}`
const start = { env: { ...ordinaryEnv(), NESTRI_RUN_ID: mark }, log: createLogger('test', 'silent') }
const handlers = { onEvent: (): void => undefined, onEnded: (): void => undefined }

async function started(): Promise<{ early: EarlyEncoder; pid: number }> {
  const early = new EarlyEncoder()
  early.start(start)
  return { early, pid: await waitFor(() => markedProcesses(mark)[0], { what: 'the process', deadlineMs: 10_000 }) }
}

test('the stream gets the early process once, and learns of its end', async () => {
  const { early, pid } = await started()
  await using _early = early
  const ended = Promise.withResolvers<unknown>()
  await using first = early.take({
    ...start,
    ...handlers,
    env: { ...start.env, DISPLAY: ':7' },
    onEnded: ended.resolve,
  })
  await using second = early.take({ ...start, ...handlers })
  assert.deepEqual([first.pid === pid, second.pid === pid], [true, false])
  assert.equal((await first.hello()).backend, 'gstreamer')
  first.kill()
  await ended.promise
})

test('a desktop that offers other variables than expected gets a new process, and the early one ends', async () => {
  const { early, pid } = await started()
  await using other = early.take({ ...start, ...handlers, env: { ...start.env, DRI_PRIME: '1' } })
  await other.hello()
  await early[Symbol.asyncDispose]()
  assert.equal(environmentOf(other.pid ?? 0)['DRI_PRIME'], '1')
  assert.ok(!markedProcesses(mark).includes(pid))
})
