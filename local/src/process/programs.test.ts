// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { withStartTimeout } from './programs.ts'

test('a start gets the extra time that it has asked for meanwhile, and no more', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const pass = async (ms: number) => {
    t.mock.timers.tick(ms)
    await setImmediate()
  }
  const [slow, hanging] = [Promise.withResolvers(), Promise.withResolvers()]
  let extraMs = 0
  const outcomes = Promise.all([
    withStartTimeout(slow.promise, 'slow', () => extraMs),
    withStartTimeout(slow.promise, 'plain').catch(({ message }: Error) => message),
    withStartTimeout(hanging.promise, 'hanging', () => extraMs).catch(({ message }: Error) => message),
  ])
  extraMs = 60_000
  await pass(90_000)
  await pass(59_000)
  slow.resolve('live')
  await pass(0)
  await pass(1_000)
  assert.deepEqual(await outcomes, ['live', 'plain after 90 s', 'hanging after 150 s'])
})

test("a start's own failure is passed on", async () => {
  await assert.rejects(
    withStartTimeout(Promise.reject(new Error('no port')), 'not ready', () => 60_000),
    /no port/,
  )
})
