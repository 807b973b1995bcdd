// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fromRelayEnv } from '@nestri/protocol'
import { baseEnv } from './config.ts'

test("the set-up's variables in the shell do not keep a test's relay from starting", () => {
  Object.assign(process.env, { NESTRI_CACHE: '/builds', NESTRI_SKIP_PACKAGES: '1', NESTRI_SKIP_SETUP: '1' })
  assert.deepEqual(fromRelayEnv({ ...baseEnv(), NESTRI_AUTH: 'open' }).problems, [])
})
