// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { packagesFor } from '../setup/package-steps.mjs'
import { phases, SHORT_RUN } from './phases.mjs'
import { planPhases } from './requirements.mjs'
import { runPhase } from './run-phase.mjs'

/** @param {string[]} names */
const named = (...names) => phases.filter(({ name }) => names.includes(name))

/** @param {string[]} absent */
function lacking(...absent) {
  return (/** @type {string[]} */ names) => names.filter((name) => absent.includes(name))
}

const MACHINE = { codename: 'bookworm', withGpu: false }

test('the checks and the unit tests need no package but git', () => {
  const chosen = named('format', 'lint', 'typecheck', 'generate', 'unit')
  const plan = planPhases(chosen, { isRoot: false, missingOf: (names) => names.filter((name) => name !== 'git') })
  assert.deepEqual(plan.phases, chosen)
  assert.deepEqual(
    chosen.flatMap(({ builds = [] }) => builds),
    [],
  )
})

test('after npm start, npm test installs few packages', async () => {
  const { packages } = planPhases(named(...SHORT_RUN), { isRoot: true, missingOf: lacking() })
  const started = [...(await packagesFor('start', MACHINE)), 'pulseaudio']
  assert.deepEqual(
    packages.filter((name) => !started.includes(name)),
    'git clang-format attr dbus-bin dbus-daemon fish zsh ccache libxext-dev chromium'.split(' '),
  )
})

test('every package for tests is needed by a phase, and every package of a phase has a reason', async () => {
  const withoutSound = (/** @type {string[]} */ names) =>
    new Set(names.filter((name) => !/^(pulseaudio|pipewire.*|wireplumber)$/.test(name)))
  const { packages } = planPhases(phases, { isRoot: true, missingOf: lacking() })
  assert.deepEqual(withoutSound(packages), withoutSound(await packagesFor('test', MACHINE)))
})

test('an ordinary user runs what can run, and reads one command for the rest', () => {
  const missingOf = lacking('chromium', 'clang-format', 'nginx')
  const plan = planPhases(named(...SHORT_RUN, 'debian13'), { isRoot: false, missingOf })
  assert.deepEqual(
    plan.phases.filter(({ obstacle }) => obstacle !== undefined).map(({ name }) => name),
    ['smoke', 'debian13'],
  )
  assert.deepEqual(plan.packages, [])
  assert.equal(plan.notes[0], 'not run: debian13. As root, run: npm test -- --only debian13')
  assert.match(
    plan.notes.join(),
    /missing: a part of format, smoke\. .*--no-install-recommends clang-format chromium\b/s,
  )
  assert.doesNotMatch(plan.notes.join(), /nginx/)
})

test('in CI, a phase does not run in part', () => {
  const [format] = planPhases(named('format'), { isCi: true, isRoot: false, missingOf: lacking('clang-format') }).phases
  assert.equal(format?.obstacle, 'packages are missing')
})

test('a phase that cannot run fails only if it must run, as in CI', async () => {
  const phase = { name: 'one', what: '', deadlineMs: 1, commands: [['false']], obstacle: 'it needs root' }
  const failed = async (mustRun = false) => (await runPhase(phase, { long: false, files: [], mustRun })).failed
  assert.deepEqual([await failed(false), await failed(true)], [0, 1])
})
