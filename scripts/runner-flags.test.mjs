// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { RUNNER_V8_FLAGS } from '@nestri/runtime'

for (const file of ['scripts/serve.mjs', 'images/runner-base/Containerfile']) {
  test(`${file} starts the runner with the V8 flags that the benches measure`, () => {
    const text = readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')
    assert.ok(text.replaceAll(/['"]/g, '').includes(RUNNER_V8_FLAGS.join(', ')))
  })
}
