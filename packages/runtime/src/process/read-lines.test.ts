// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { readLines } from './read-lines.ts'

test('gives the same lines wherever a chunk ends', async () => {
  const bytes = Buffer.from('één\r\n\n50 %\rlast')
  for (let at = 1; at < bytes.length; at++) {
    const stream = Readable.from([bytes.subarray(0, at), bytes.subarray(at)], { objectMode: false })
    const lines: string[] = []
    readLines(stream, (line) => lines.push(line))
    await once(stream, 'end')
    assert.deepEqual(lines, ['één', '', '50 %', 'last'])
  }
})

test('a child that prints 200 MB without a line end fits into a heap of 64 MB', () => {
  const program = `
    import { spawnChild } from '${import.meta.resolve('./child-process.ts')}'
    const args = ['-c', 'head -c 200M /dev/zero; echo; echo next']
    spawnChild({ name: 'game', command: 'sh', args, env: process.env, onStdout: (line) => console.log(String(line.length)) })`
  const args = ['--max-old-space-size=64', '--input-type=module', '-e', program]
  assert.equal(execFileSync(process.execPath, args, { encoding: 'utf8' }), '65536\n4\n')
})
