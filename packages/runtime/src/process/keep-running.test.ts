// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { keepRunning, restartAfter } from './keep-running.ts'

const POLICY = { baseMs: 100, maxMs: 1_000, goodRunMs: 5_000 }

test('the waits grow while a program ends early, and a good run makes the next one short again', () => {
  const waits: number[] = []
  let earlyEnds = 0
  for (const ranMs of [0, 4_999, 10, 10, 10, 10, 5_000, 10, 10]) {
    const restart = restartAfter({ ranMs, earlyEnds }, POLICY, 1)
    earlyEnds = restart.earlyEnds
    waits.push(restart.waitMs)
  }
  assert.deepEqual(waits, [100, 200, 400, 800, 1_000, 1_000, 100, 100, 200])
})

test('a program is run again until its signal aborts', async () => {
  const end = new AbortController()
  const told: string[] = []
  await keepRunning({
    policy: { baseMs: 0, maxMs: 60_000, goodRunMs: 60_000 },
    run: async (attempt) => await Promise.resolve(`end ${attempt}`),
    onEnd: (words, { earlyEnds }) => {
      told.push(`${words}, ${earlyEnds} early`)
      if (earlyEnds === 3) end.abort()
    },
    signal: end.signal,
  })
  assert.deepEqual(told, ['end 1, 1 early', 'end 2, 2 early', 'end 3, 3 early'])
})

test('a program is given up by an error', async () => {
  const run = async (): Promise<never> => await Promise.reject(new Error('of no use'))
  await assert.rejects(keepRunning({ policy: POLICY, run, signal: new AbortController().signal }), /of no use/)
})
