// SPDX-License-Identifier: Apache-2.0
// Which tests `npm test -- --changed` runs.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'node:test'
import { projectFiles } from '../project-files.mjs'
import { affectedBy, changedSince, omissions } from './changed.mjs'
import { ROWS } from './table.mjs'

const TESTS = {
  protocol: 'packages/protocol/src/errors/exit-status.test.ts',
  relay: 'relay/test/admission.test.ts',
  streamer: 'streamer/test/relay-media.test.ts',
  native: 'streamer/native/tests',
  operator: 'operator/test/room/life.test.ts',
  launcher: 'local/test/example-rooms.test.ts',
  browser: 'e2e/local/input.test.ts',
  chart: 'e2e/chart/render.test.ts',
  cluster: 'e2e/cluster/play.test.ts',
  images: 'images',
}
const ALL = Object.keys(TESTS).join(' ')

for (const [path, expected] of [
  ['packages/protocol/src/errors/errors.ts', ALL],
  ['package-lock.json', ALL],
  ['scripts/setup/steps.mjs', ALL],
  ['operator/src/main.ts', 'operator chart cluster images'],
  ['packages/room/src/index.ts', 'operator launcher chart cluster images'],
  ['relay/src/main.ts', 'relay streamer launcher browser cluster images'],
  ['web/src/main.ts', 'browser cluster images'],
  ['streamer/native/session.cpp', 'streamer native launcher browser cluster images'],
  ['local/src/main.ts', 'launcher cluster images'],
  ['relay/test/support/publisher.ts', 'relay'],
  ['relay/test/admission.test.ts', 'relay'],
  ['streamer/native/tests/new_test.cpp', 'native'],
  ['README.md', 'launcher'],
  ['docs/lifecycles.md', 'protocol'],
]) {
  test(`a change of ${path} affects: ${expected}`, () => {
    const isAffected = affectedBy([path], { slow: true })
    assert.equal(
      Object.keys(TESTS)
        .filter((name) => isAffected(TESTS[name]))
        .join(' '),
      expected,
    )
  })
}

const selectedBy = (...paths) => ROWS.map(({ file }) => file).filter(affectedBy(paths))

// Each fault was planted, and its test failed.
for (const [fault, path, catcher] of [
  ['a drain that cannot be undone', 'relay/src/http/routes.ts', 'relay/test/drain.test.ts'],
  ['a wrong atom for closing windows', 'streamer/src/runner/desktop/x11-probe.ts', 'streamer/test/game-quit.test.ts'],
  ['swapped exit statuses', 'cli/src/machine/status-main.ts', 'local/test/status.test.ts'],
  ['long names that are cut off', 'packages/homes/src/archive/pack.ts', 'packages/homes/test/archives.test.ts'],
  ['hidden elements that show', 'web/src/styles/base.css', 'relay/test/wake.test.ts'],
]) {
  test(`selects the test that catches ${fault}`, () => assert.ok(selectedBy(path).includes(catcher)))
}

test('all stylesheets together select fewer than 30 integration files, and so do the dashboards', () => {
  for (const pattern of [/^web\/.*\.css$/, /^charts\/nestri\/dashboards\/|^scripts\/generate\/.*dashboard/]) {
    const { length } = selectedBy(...projectFiles(pattern))
    assert.ok(length > 0 && length < 30, `${pattern}: ${length}`)
  }
})

test('a file that no test claims selects the tests of the code around it, or else all', () => {
  assert.ok(selectedBy('packages/homes/src/gone/deleted.ts').includes('packages/homes/test/copies.test.ts'))
  assert.ok(selectedBy('relay/worker/patches/new.patch').includes('relay/test/worker-retransmission.test.ts'))
  assert.deepEqual(selectedBy('unknown/file'), selectedBy('package-lock.json'))
})

test('slow tests are selected only on request, and a run says that it left them out', () => {
  const file = 'relay/test/consent.test.ts'
  assert.equal(affectedBy([file])(file), false)
  assert.match(omissions([file], {}).join(), /1 slow file.*--slow/)
  assert.equal(affectedBy([file], { slow: true })(file), true)
  assert.deepEqual(omissions([file], { slow: true }), [])
  assert.match(omissions(['e2e/nodes/random.test.ts'], { slow: true }).join(), /--only e2e\/nodes\/random\.test\.ts$/)
})

test('any changed document runs the check of links, and no change runs no test', () => {
  assert.equal(affectedBy(['docs/saves.md'])('scripts/docs.test.mjs'), true)
  assert.equal(affectedBy([])('scripts/docs.test.mjs'), false)
})

test('lists committed, edited, moved and new files since the branch point', (t) => {
  const clone = mkdtempSync(join(tmpdir(), 'nestri-changed-'))
  t.after(() => rmSync(clone, { recursive: true }))
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' }
  const git = (...args) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd: clone, env })
  const commit = (...names) => {
    for (const name of names) writeFileSync(join(clone, name), name)
    git('add', '.')
    git('commit', '-qm', 'add files')
  }
  git('init', '-qb', 'main')
  commit('same', 'edited', 'old')
  git('branch', 'topic')
  commit('only on main')
  git('checkout', '-q', 'topic')
  git('mv', 'old', 'moved')
  commit('größe.ts')
  writeFileSync(join(clone, 'edited'), 'other')
  writeFileSync(join(clone, 'new file'), '')
  assert.deepEqual(changedSince(undefined, clone).toSorted(), ['edited', 'größe.ts', 'moved', 'new file', 'old'])
  assert.deepEqual(changedSince('HEAD', clone), ['edited', 'new file'])
  assert.throws(() => changedSince('--nope', clone), /git does not know the revision "--nope"/)
})
