// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CONFINE, confined, SYSTEM_PATH } from './confined.ts'

const game = {
  name: 'game',
  command: 'kart',
  args: ['-f'],
  env: { PATH: '/tmp/bin', LD_PRELOAD: '/tmp/a.so', NESTRI_RUN_ID: 'a' },
}

test('leaves a program alone outside the sandbox', () => {
  assert.equal(confined(game), game)
})

test("keeps the game's PATH and LD_PRELOAD from the programs that confine it", () => {
  assert.deepEqual(confined({ ...game, env: { ...game.env, [CONFINE]: '/confine enter' } }), {
    name: 'game',
    command: '/confine',
    args: ['enter', '--', 'kart', '-f'],
    env: {
      PATH: SYSTEM_PATH,
      NESTRI_RUN_ID: 'a',
      NESTRI_INNER_PATH: '/tmp/bin',
      NESTRI_INNER_LD_PRELOAD: '/tmp/a.so',
      NESTRI_INNER_NESTRI_RUN_ID: 'a',
    },
  })
})
