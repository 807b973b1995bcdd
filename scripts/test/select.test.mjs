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
import { expand, filesToRun, narrow } from './select.mjs'
import { emptyRunProblem, runsInCi, SLOW } from './slow.mjs'
import { ROWS } from './table.mjs'

const E2E_TIERS = ['simulated', 'images', 'release', 'gpu-machine', 'nodes', 'cluster']
/** What `npm run e2e` runs without options. */
const OF_E2E = ROWS.filter(({ tier, isNamed }) => E2E_TIERS.includes(tier) && !isNamed).map(({ file }) => file)
const filesOfAll = (list) => list.flatMap(({ tests }) => (tests === undefined ? [] : expand(tests.files)))

test('each test file is a unit test or has one row in table.txt', () => {
  const known = [...filesOfAll(phases.filter(({ name }) => name === 'unit')), ...ROWS.map(({ file }) => file)]
  assert.deepEqual(
    projectFiles(/\.test\.(ts|mjs)$/).filter((file) => !known.includes(file)),
    [],
    'these need a row',
  )
  assert.deepEqual(known, [...new Set(known)])
})

test('each row is in a phase of its tier, or runs by name in a part of verify:long', () => {
  const runs = (list, name, file) =>
    list.some((one) => one.name === name && (one.tests?.files ?? one.covers)?.includes(file))
  for (const { file, tier, isNamed, part } of ROWS) {
    if (isNamed || part !== undefined) assert.ok(runs(parts, part, file), `${file}: no part ${part}`)
    if (!isNamed) assert.ok(OF_E2E.includes(file) || runs(phases, tier, file), `${file}: no tier ${tier}`)
  }
  for (const { name, tests, commands } of parts) assert.ok((tests?.files ?? commands)?.length > 0, `${name} is empty`)
})

test('the short run needs no Go build', () => {
  const steps = stepsFor(phases.filter(({ name }) => SHORT_RUN.includes(name)))
  assert.deepEqual(steps, ['packages', 'npm', 'node', 'worker', 'addon', 'viewer', 'bundles'])
})

test('verify:long runs every test that CI leaves out, and no file twice', () => {
  const run = parts.flatMap(({ tests }) => tests?.files ?? [])
  assert.deepEqual(run, [...new Set(run)])
  assert.deepEqual(
    Object.keys(SLOW).filter(
      (file) => ![...run, ...OF_E2E, ...parts.flatMap(({ covers = [] }) => covers)].includes(file),
    ),
    [],
  )
})

test('every file that a part of verify:long names exists', () => {
  const files = parts.filter(({ group }) => group !== 'slow').flatMap(({ tests }) => tests?.files ?? [])
  assert.deepEqual(
    files.filter((file) => !existsSync(join(root, file))),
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
  const replays = projectFiles(/(^e2e\/released\/[^/]+|\/released)\.test\.ts$/).filter(
    (file) => !file.startsWith('e2e/service/'),
  )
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

test("a folder selects among the phase's files, and a named file runs in any phase", () => {
  const own = ['{relay,view}/src/**/*.test.ts']
  for (const folder of ['view', 'view/', './view'])
    assert.deepEqual(filesToRun(own, [folder]), expand(['view/src/**/*.test.ts']))
  assert.deepEqual(filesToRun(own, ['docs', 'relay/test/whip.test.ts']), ['relay/test/whip.test.ts'])
})

test('a file of CI that skips all its tests is a failure', () => {
  const nothing = { passed: 0, failed: 0 }
  assert.match(emptyRunProblem('relay/test/whip.test.ts', nothing), /ran no test/)
  assert.equal(emptyRunProblem('relay/test/whip.test.ts', { passed: 1, failed: 0 }), undefined)
  assert.match(emptyRunProblem('e2e/sandbox/files.test.ts', nothing), /says release/)
  assert.equal(emptyRunProblem('e2e/local/fuzz.test.ts', nothing), undefined)
})
