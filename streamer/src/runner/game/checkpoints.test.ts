// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { ANSWER_WITHIN_MS, Checkpoints, FIRST_CHECKPOINT_MS } from './checkpoints.ts'

function open(t: TestContext) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
  const [requestsAtMs, warnings, ended] = [[] as number[], [] as string[], new AbortController()]
  const checkpoints = new Checkpoints((message) => void warnings.push(message))
  checkpoints.start(() => requestsAtMs.push(Date.now()) > 0, ended.signal)
  const passSeconds = (seconds: number) => {
    for (let second = 0; second < seconds; second++) t.mock.timers.tick(1_000)
  }
  return { checkpoints, requestsAtMs, warnings, ended, passSeconds }
}

test('asks once a minute while the game runs, and not while it is paused or after its end', (t) => {
  const { checkpoints, requestsAtMs, ended, passSeconds } = open(t)
  passSeconds(130)
  checkpoints.setPaused(true)
  passSeconds(870)
  checkpoints.setPaused(false)
  passSeconds(70)
  ended.abort()
  checkpoints.setPaused(false)
  passSeconds(600)
  assert.deepEqual(requestsAtMs, [FIRST_CHECKPOINT_MS, 65_000, 125_000, 1_060_000])
})

test('only a written checkpoint counts as stored', async (t) => {
  const { checkpoints, ended } = open(t)
  const requests = [checkpoints.write(), checkpoints.write(), checkpoints.write()]
  for (const outcome of ['written', 'skipped']) checkpoints.takeAnswer(`nestri-checkpoint: ${outcome}`)
  ended.abort()
  assert.deepEqual(await Promise.all([...requests, checkpoints.write()]), [true, false, false, false])
})

test('a late answer does not count for the next request, and each cause is reported once', async (t) => {
  const { checkpoints, warnings } = open(t)
  checkpoints.setPaused(true)
  const overdue = checkpoints.write()
  t.mock.timers.tick(ANSWER_WITHIN_MS)
  assert.equal(await overdue, false)
  const failing = [checkpoints.write(), checkpoints.write()]
  assert.equal(checkpoints.takeAnswer('[INFO] some other line'), false)
  for (const outcome of ['written', 'disk full', 'disk full']) checkpoints.takeAnswer(`nestri-checkpoint: ${outcome}`)
  assert.deepEqual(await Promise.all(failing), [false, false])
  assert.deepEqual(
    warnings.map((warning) => warning.split(': ')[1]),
    ['no answer within 10 s', 'disk full'],
  )
})
