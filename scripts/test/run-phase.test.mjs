// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runPhase } from './run-phase.mjs'

test('runs the tests of a phase after its commands, and not if one of those fails', async () => {
  /** @param {string} command */
  const reasonAfter = async (command) => {
    const tests = { files: ['no-such.test.mjs'], timeoutMs: 1 }
    const phase = { name: 'one', what: '', deadlineMs: 60_000, commands: [[command]], tests }
    return (await runPhase(phase, { long: false, files: ['no-such'] })).why.join()
  }
  assert.match(await reasonAfter('true'), /^no test file of this phase matches/)
  assert.equal(await reasonAfter('false'), 'false: exit status 1')
})
