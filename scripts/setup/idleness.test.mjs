// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { test } from 'node:test'

const skip = !existsSync('/proc/self/autogroup') && 'this kernel does not group programs by session'

/** The niceness of the session of a program that the set-up runs, when it was itself started with a policy. */
function nicenessUnder(policy) {
  const program = `import { run } from '${new URL('./command.mjs', import.meta.url)}'
process.stdout.write(await run('sh', ['-c', 'sleep 1; cat /proc/self/autogroup']))`
  const args = [policy, '0', process.execPath, '--input-type=module', '-e', program]
  return /nice (\d+)/.exec(execFileSync('chrt', args, { encoding: 'utf8' }))?.[1]
}

test('a build beside the tests gives way to them in the sessions that it starts, and no other does', { skip }, () => {
  assert.deepEqual([nicenessUnder('--idle'), nicenessUnder('--other')], ['19', '0'])
})
