// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { test } from 'node:test'

test('logs a failure once with its cause, and nothing for work that succeeds or is stopped', () => {
  const script = `const { logFailure } = await import(${JSON.stringify(import.meta.resolve('./log-failure.ts'))})
    await logFailure(Promise.resolve(), 'nothing')
    await logFailure(Promise.reject(new Error('stopped')), 'nothing', AbortSignal.abort())
    for (const cause of ['disk full', 'again']) await logFailure(Promise.reject(new Error(cause)), 'no rollback')`
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
    encoding: 'utf8',
  })
  assert.equal(status, 0, stderr)
  assert.partialDeepStrictEqual(JSON.parse(stderr), { level: 'warn', msg: 'no rollback: disk full' })
})

test('no program discards the failure of one promise by Promise.allSettled', () => {
  const programs = ['gateway', 'local', 'operator', 'packages/*', 'portal', 'relay', 'streamer', 'view'].join(',')
  const search = String.raw`grep -rnE --include='*.ts' --exclude='*.test.ts' '(^|\)) *await Promise.allSettled\(\[' {${programs}}/src; [ $? -lt 2 ]`
  const found = execFileSync('bash', ['-c', search], { cwd: `${import.meta.dirname}/../../..`, encoding: 'utf8' })
  assert.equal(found, '', 'use logFailure')
})
