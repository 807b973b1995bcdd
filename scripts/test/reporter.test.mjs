// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

const REPORTER = new URL('reporter.mjs', import.meta.url).href

/** @param {string} source of a test file, which is run without its slow tests */
function countsOf(source) {
  const cwd = mkdtempSync(join(tmpdir(), 'nestri-reporter-'))
  writeFileSync(join(cwd, 'a.test.mjs'), `import { describe, test } from 'node:test'\n${source}`)
  const args = ['--test', '--test-skip-pattern=slow', `--test-reporter=${REPORTER}`, 'a.test.mjs']
  const { stdout } = spawnSync(process.execPath, args, { cwd, env: {}, encoding: 'utf8' })
  rmSync(cwd, { recursive: true })
  return /"passed":\d+,"failed":\d+/.exec(stdout)?.[0]
}

test('a file whose tests are all left out has no passed test', () => {
  assert.equal(countsOf("test('slow', () => {})"), '"passed":0,"failed":0')
})

test('in a batch, a failed test counts once, and a file that does not load counts as failed', () => {
  const failing = "describe('src/b.test.ts', () => { test('wrong', () => { throw new Error() }) })"
  assert.equal(countsOf(failing), '"passed":0,"failed":1')
  assert.equal(countsOf("describe('src/b.test.ts', () => import('./missing.mjs'))"), '"passed":0,"failed":1')
})
