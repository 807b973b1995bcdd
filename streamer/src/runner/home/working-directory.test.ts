// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { gameStart } from './working-directory.ts'

test('a game starts in its working directory, and a relative program counts from there', () => {
  const cases = [
    ['wine', '', { program: 'wine', cwd: '/usr' }],
    ['./game', '', { program: join(process.cwd(), 'game'), cwd: '/usr' }],
    ['./game', '/etc/', { program: '/etc/game', cwd: '/etc' }],
    ['bin/game', '~', { program: '/usr/bin/game', cwd: '/usr' }],
    ['/bin/game', '~/lib', { program: '/bin/game', cwd: '/usr/lib' }],
    ['wine', '.', { program: 'wine', cwd: process.cwd() }],
  ] as const
  for (const [program, folder, expected] of cases) assert.deepEqual(gameStart(program, folder, '/usr'), expected)
})

test('a working directory that is missing or a file is named', () => {
  const code = 'ERR_WORKING_DIRECTORY'
  assert.throws(() => gameStart('x', '~/no such', '/usr'), { code, message: /\/usr\/no such does not exist$/ })
  assert.throws(() => gameStart('x', '/etc/passwd', '/usr'), { code, message: /passwd is a file, not a folder$/ })
})
