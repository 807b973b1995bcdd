// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readArguments } from './arguments.ts'

test('commands take a name and their options', () => {
  const up = readArguments(['up', '--name', 'other', '--dra', '--no-load-balancer'])
  assert.deepEqual([up.command, up.name, up.dra, up.devicePlugin, up.loadBalancer], ['up', 'other', true, false, false])
  const logs = readArguments(['logs', 'kubelet', '--lines', '5'])
  assert.deepEqual([logs.command, logs.name, logs.component, logs.lines], ['logs', 'nestri', 'kubelet', 5])
  assert.equal(readArguments(['up', '--help']).command, 'help')
})

test('what cannot be meant is refused with the usage', () => {
  const wrong: [string[], RegExp][] = [
    [[], /a command is missing/],
    [['start'], /"start" is not a command/],
    [['up', 'kubelet'], /"kubelet" is one argument too many/],
    [['up', '--slow'], /'--slow'/],
    [['logs', '--lines', 'all'], /--lines is "all"/],
  ]
  for (const [args, message] of wrong) assert.throws(() => readArguments(args), { exitCode: 64, message })
})
