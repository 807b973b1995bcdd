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

test('only the variables of graphics drivers also keep their own name', () => {
  const disturbing = [
    'LD_LIBRARY_PATH',
    'NODE_OPTIONS',
    'DEBUG',
    'VERBOSE',
    'STUN_SERVER',
    'GST_DEBUG',
    'G_DEBUG',
    'HOME',
    'NVIDIA_VISIBLE_DEVICES',
    'NVIDIA_MIG_CONFIG_DEVICES',
    'NVIDIA_GDS',
    'NVIDIA_NVSWITCH',
  ]
  const ofDrivers = ['RADV_PERFTEST', 'LIBVA_DRIVER_NAME', 'VK_DRIVER_FILES', 'AMD_DEBUG', 'NVIDIA_DISABLE_REQUIRE']
  const taken = ['HOME', 'NVIDIA_DRIVER_CAPABILITIES']
  const plain = inContainer([...disturbing, ...ofDrivers, ...taken, 'DXVK_HUD'], taken).filter(
    (name) => !name.startsWith(GAME_ENV_PREFIX),
  )
  assert.deepEqual(plain, ofDrivers)
})

test('a value from a Secret gets the prefix too', () => {
  assert.deepEqual(gameVariables([{ name: 'KEY', valueFrom: SECRET }], new Set()), [
    { name: `${GAME_ENV_PREFIX}KEY`, valueFrom: SECRET },
  ])
})
