// SPDX-License-Identifier: Apache-2.0
// No test file falls between the phases, and the lists of phases and slow tests name things that exist.

import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'node:test'
import { projectFiles } from '../project-files.mjs'
import { root } from '../setup/paths.mjs'
import { parts } from './long-parts.mjs'
import { phases, SHORT_RUN, stepsFor } from './phases.mjs'
import { expand, filesOf, narrow } from './select.mjs'
import { runsInCi, SLOW } from './slow.mjs'

/** `npm run e2e` runs every file of these folders. */
const OF_E2E = /^(e2e\/(chart|simulated|cluster|gpu-machine)|tools\/cluster\/test\/node)\//
const filesOfAll = (list) => list.flatMap(({ tests }) => (tests === undefined ? [] : filesOf(tests)))

test('each test file outside npm run e2e runs exactly once, in npm test -- --all, on three nodes or as a service', () => {
  const onlyLong = parts.filter(({ name, group = name }) => ['nodes', 'service', 'soak'].includes(group))
  const run = filesOfAll([...phases.filter(({ name }) => name !== 'smoke'), ...onlyLong])
  const all = projectFiles(/\.test\.(ts|mjs)$/).filter((file) => !OF_E2E.test(file))
  assert.deepEqual(new Set(run), new Set(all))
  assert.equal(run.length, all.length)
})

test('the short run needs no Go build', () => {
  const steps = stepsFor(phases.filter(({ name }) => SHORT_RUN.includes(name)))
  assert.deepEqual(steps, ['packages', 'npm', 'node', 'worker', 'addon', 'viewer'])
})

test('verify:long runs every test that CI leaves out, and no file twice', () => {
  const run = filesOfAll(parts)
  assert.deepEqual(run, [...new Set(run)])
  assert.deepEqual(
    Object.keys(SLOW).filter((file) => !run.includes(file) && !OF_E2E.test(file)),
    [],
  )
})

test('every file that a part of verify:long names exists', () => {
  const globs = parts.filter(({ group }) => group !== 'slow').flatMap(({ tests }) => tests?.files ?? [])
  assert.deepEqual(
    globs.filter((glob) => expand([glob]).length === 0),
    [],
  )
})

test('every slow test is in its file', () => {
  for (const [file, titles] of Object.entries(SLOW)) {
    assert.ok(existsSync(join(root, file)), file)
    const text = readFileSync(join(root, file), 'utf8')
    // A title that a loop builds is in the file word by word.
    const words = titles === 'all' ? [] : titles.flatMap((title) => title.replace('^', '').split(/,? /))
    assert.deepEqual(
      words.filter((word) => !text.includes(word)),
      [],
      file,
    )
  }
})

test('CI replays every release', () => {
  const replays = projectFiles(/(^e2e\/released\/[^/]+|\/released)\.test\.ts$/)
  assert.ok(replays.length >= 5)
  assert.deepEqual(
    replays.filter((file) => file in SLOW),
    [],
  )
  assert.ok(runsInCi('e2e/cluster/play.test.ts'))
})

test('narrowing keeps checks, and drops phases without a selected file', () => {
  const kept = narrow(phases, (file) => file === 'relay/test/whip.test.ts')
  assert.deepEqual(
    kept.map(({ name }) => name),
    ['format', 'lint', 'typecheck', 'generate', 'tidy', 'sockets'],
  )
  assert.deepEqual(kept.at(-1).tests.files, ['relay/test/whip.test.ts'])
})
