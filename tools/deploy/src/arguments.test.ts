// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { readUpArguments, UP_USAGE } from './arguments.ts'

test('a command without options plays an example that is there, wherever it is called', () => {
  const { command, room, relay, ...rest } = readUpArguments(['up'])
  assert.deepEqual([command, existsSync(room), existsSync(relay)], ['up', true, true])
  assert.deepEqual(rest, { name: 'nestri', namespace: 'nestri', registry: '', moonlight: false })
})

test('every option is taken and in the help', () => {
  const line = 'down --room a --relay b --name c --namespace d --registry e --moonlight'.split(' ')
  const expected = { command: 'down', room: 'a', relay: 'b', name: 'c', namespace: 'd', registry: 'e' }
  assert.deepEqual(readUpArguments(line), { ...expected, moonlight: true })
  for (const option of line.filter((word) => word.startsWith('--')))
    assert.match(UP_USAGE, new RegExp(`^  ${option} `, 'm'))
  for (const option of ['--help', '-h']) assert.equal(readUpArguments(['up', option]).command, 'help')
})

test('what cannot be meant is refused in one sentence, with the usage', () => {
  const wrong: [string[], RegExp][] = [
    [['up', 'room.yaml'], /^"room.yaml" is one argument too many\n\n/],
    [['up', '--rom', 'a'], /^Unknown option '--rom'\n\n/],
    [['down', '--name'], /^Option '--name <value>' argument missing\n\n/],
  ]
  for (const [args, message] of wrong) assert.throws(() => readUpArguments(args), { exitCode: 64, message })
})

test('takes a number of nodes, and refuses an invalid one', () => {
  assert.equal(readUpArguments(['up', '--nodes', '3']).nodes, 3)
  assert.throws(() => readUpArguments(['up', '--nodes', '0']), /--nodes must be a whole number from 1 to 8/)
})
