// SPDX-License-Identifier: Apache-2.0
// What `nestri relay`, `nestri runner` and the doctor hand to their programs.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import test from 'node:test'
import { cacheRoot, pinnedNode, root } from './setup/paths.mjs'

test("a runner does not take the set-up's variables for slips of its own", () => {
  const env = {
    PATH: process.env.PATH,
    HOME: process.env.HOME,
    NESTRI_CACHE: cacheRoot,
    NESTRI_CONDA_CHANNEL: 'https://conda.example.org',
    NESTRI_KUBERNETES: 'newest',
    NESTRI_SKIP_PACKAGES: '1',
    NESTRI_SKIP_SETUP: '1',
  }
  const { status, stderr } = spawnSync(pinnedNode, [join(root, 'scripts/serve.mjs'), 'runner'], {
    env,
    encoding: 'utf8',
  })
  assert.equal(status, 78, stderr)
  assert.match(stderr, /RELAY_URL= is not valid/)
  assert.doesNotMatch(stderr, /NESTRI_(CACHE|CONDA|KUBERNETES|SKIP)/)
})

test("the doctor accepts the set-up's variables", () => {
  const env = { PATH: process.env.PATH, NESTRI_CACHE: cacheRoot(), NESTRI_SKIP_SETUP: '1', FRAMERATE: 'fast' }
  const { stderr } = spawnSync(pinnedNode, [join(root, 'scripts/doctor.mjs')], { env, encoding: 'utf8' })
  assert.match(stderr, /FRAMERATE=fast is not valid/)
  assert.doesNotMatch(stderr, /NESTRI_CACHE|NESTRI_SKIP/)
})
