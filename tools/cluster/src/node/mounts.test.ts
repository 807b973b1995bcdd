// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hiddenPaths } from './mounts.ts'

test('only what the own folders would hide is kept, and nothing twice', () => {
  const paths = [
    '/var/lib/nestri/cluster/a',
    '/work/clone',
    '/var/library',
    '/run/user/0/clone',
    '/run/user/0/clone/bin/node',
  ]
  assert.deepEqual(hiddenPaths([...paths, ...paths]), ['/var/lib/nestri/cluster/a', '/run/user/0/clone'])
})
