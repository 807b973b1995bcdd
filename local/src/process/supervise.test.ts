// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SupervisedProcess } from '@nestri/runtime'
import { superviseProgram } from './supervise.ts'

function failingProgram(hasWorked: boolean, onStatus: (line: string) => void): SupervisedProcess {
  return superviseProgram({
    name: 'the gateway',
    start: () => ({ name: 'gateway', command: '/bin/sh', args: ['-c', 'echo no key >&2; exit 78'], env: {} }),
    everWorked: () => hasWorked,
    retriesItself: false,
    isPersistent: true,
    onStatus,
    graceMs: 0,
  })
}

test('a persistent program whose first start fails ends the start with its reason', async () => {
  await using program = failingProgram(false, assert.fail)
  await assert.rejects(program.failed, { message: 'the gateway cannot start: no key' })
})

test('a persistent program that has worked is restarted after any end, and its reason is shown', async () => {
  const { promise, resolve } = Promise.withResolvers<string>()
  await using program = failingProgram(true, resolve)
  assert.match(await Promise.race([promise, program.failed]), /ended \(no key\); starting it again/)
})
