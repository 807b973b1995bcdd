// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GAME_ENV_PREFIX } from '@nestri/protocol'
import { gameVariables } from './game-env.ts'

const SECRET = { secretKeyRef: { name: 'keys', key: 'game' } }

/** Names and what they hold, as a container has them. */
function inContainer(names: readonly string[], taken: readonly string[] = []): string[] {
  return gameVariables(
    names.map((name) => ({ name, value: 'x' })),
    new Set(taken),
  ).map(({ name }) => name)
}

test('every variable of the game has a name that only the runner hands on', () => {
  const names = ['MANGOHUD', 'LD_LIBRARY_PATH', 'NODE_OPTIONS', 'DEBUG', 'STUN_SERVER', 'GST_DEBUG', 'HOME']
  const there = inContainer(names, ['HOME'])
  for (const name of names) assert.ok(there.includes(`${GAME_ENV_PREFIX}${name}`), name)
})

test('what would disturb the runner is not there by its own name, and the rest is for older images', () => {
  const disturbing = [
    'LD_LIBRARY_PATH',
    'NODE_OPTIONS',
    'DEBUG',
    'VERBOSE',
    'STUN_SERVER',
    'GST_DEBUG',
    'G_DEBUG',
    'HOME',
  ]
  const harmless = ['MANGOHUD', 'SDL_VIDEODRIVER', 'DXVK_HUD']
  const plain = inContainer([...disturbing, ...harmless], ['HOME']).filter((name) => !name.startsWith(GAME_ENV_PREFIX))
  assert.deepEqual(plain, harmless)
})

test('a runner of 0.1.0 starts with them: it ends on names of ours that it does not know', () => {
  const ours = inContainer(['MANGOHUD', 'LD_LIBRARY_PATH']).filter((name) => name.startsWith('NESTRI_'))
  assert.deepEqual(ours, [])
})

test('a value from a Secret comes by both names', () => {
  assert.deepEqual(gameVariables([{ name: 'KEY', valueFrom: SECRET }], new Set()), [
    { name: 'KEY', valueFrom: SECRET },
    { name: `${GAME_ENV_PREFIX}KEY`, valueFrom: SECRET },
  ])
})
