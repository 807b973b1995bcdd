// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The three levels of tests: how long they may take, and the phases in which `npm run verify:long` runs the last two.
// table.txt gives each file its level.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFiles } from '../project-files.mjs'
import { root } from '../setup/paths.mjs'
import { BUILD_E2E, partOf, program, tools } from './long-parts.mjs'
import { runsInCi, runsInRelease } from './slow.mjs'
import { filesWith, rowOf, ROWS } from './table.mjs'

/** @typedef {Omit<import('./phases.mjs').Phase, 'deadlineMs'> & {again?: string}} Phase `again` repeats it */

export const LEVELS = ['ci', 'release', 'extended']

/**
 * In minutes on two cores with warm caches. `outsideRows` is the time of a whole run minus that of its rows: `npm test`,
 * clang-tidy, starting clusters and loading their images, and the run on the oldest Kubernetes.
 */
export const BUDGETS = {
  ci: { total: 35, outsideRows: 6 },
  release: { total: 160, outsideRows: 12 },
}

const MINUTE_MS = 60_000
/** Checks that the journeys before it used only rights that the chart grants. */
const RIGHTS = 'e2e/cluster/rights.test.ts'
const FRESH_DEBIAN = 'scripts/fresh-debian.mjs'
/** The commands of slow rows that are no files of node:test. */
const PROGRAMS = new Map([
  [FRESH_DEBIAN, program('fresh-debian.mjs', 'trixie', 'root')],
  ['scripts/test/debian13.mjs', program('test.mjs', '--only', 'debian13')],
])
const ON_OLDEST = 'NESTRI_KUBERNETES=1.33'

/**
 * How long the measured rows of a level take. A shared row runs beside another one.
 * @param {string} level
 */
export function minutesOfRows(level) {
  const rows = ROWS.filter((row) => row.level === level)
  return rows.reduce((sum, { seconds = 0, needsIdle }) => sum + (needsIdle ? seconds : seconds / 2), 0) / 60
}

/**
 * Whether a file of CI does more with NESTRI_TEST_LONG=1: more random cases, real games, Helm 3, or more screen sizes.
 * @param {string} file
 */
function hasLongMode(file) {
  const sources = [file, file.replace(/\.test\.ts$/, '.support.ts')].map((path) => join(root, path)).filter(existsSync)
  const reads = (/** @type {string} */ path) => /\b(NESTRI_TEST_LONG|LONG|HELMS)\b/.test(readFileSync(path, 'utf8'))
  return file.startsWith('e2e/library/') || sources.some(reads)
}

/**
 * All that verify:long runs: the slow files, and those of CI that have a long mode.
 * @returns {string[]}
 */
export function longFiles() {
  const ofCi = projectFiles(/\.test\.(ts|mjs)$/).filter((file) => runsInCi(file) && hasLongMode(file))
  return [...ROWS.map(({ file }) => file).filter((file) => !runsInCi(file)), ...ofCi]
}

/**
 * The commands and tests that run these files. Each journey of e2e/cluster gets a new cluster.
 * @param {string[]} files
 * @param {string[][]} [before] commands that run first
 * @returns {Pick<Phase, 'commands' | 'tests' | 'covers'>}
 */
export function running(files, before = []) {
  const journeys = files.filter((file) => rowOf(file)?.tier === 'cluster')
  const others = files.filter((file) => !journeys.includes(file) && !PROGRAMS.has(file))
  const commands = [
    ...before,
    ...journeys.map((file) => program('e2e.mjs', '--long', '--name', 'long', '--only', file)),
    ...[...PROGRAMS].filter(([file]) => files.includes(file)).map(([, command]) => command),
  ]
  const alone = others.filter((file) => rowOf(file)?.needsIdle)
  const tests = { files: others, atOnce: 2, alone, timeoutMs: 30 * MINUTE_MS, fileDeadlineMs: 40 * MINUTE_MS }
  return { covers: files, commands, ...(others.length > 0 && { tests }) }
}

/**
 * A part as a phase.
 * @param {import('./long-parts.mjs').Part} part
 * @param {readonly string[]} files it takes those that are in its folders
 * @returns {Phase}
 */
export function phaseOfPart(part, files) {
  const { name, what, builds = [], checks = [] } = part
  const own = files.filter((file) => partOf(file) === part)
  return { name, what, ...running(own, [...builds, ...checks]) }
}

/**
 * The level release builds once, and then runs its files tier by tier. The journeys on one cluster come last, because
 * the other tiers report a failure sooner.
 * @returns {Phase[]}
 */
export function releasePhases() {
  const tiers = new Set(ROWS.filter(({ file }) => runsInRelease(file)).map(({ tier }) => tier))
  const filesOf = (/** @type {string} */ tier) => filesWith({ tier, level: 'release' })
  const builds = [
    BUILD_E2E,
    program('images.mjs', 'runner-roms'),
    program('images.mjs', '--test', 'runner-windows'),
    tools('prometheus-operator', 'prometheus'),
  ]
  return [
    {
      name: 'builds',
      what: 'Kubernetes, the images and the virtual machine',
      commands: builds,
      again: 'npm run verify:long -- --level release',
      isRequired: true,
    },
    ...[...tiers.difference(new Set(['cluster']))].map((tier) => phaseOfTier(tier, filesOf(tier))),
    onOneCluster(filesOf('cluster')),
    {
      name: 'oldest',
      what: 'the install guide and a room on the oldest Kubernetes that we support',
      options: { long: false },
      commands: [['env', ON_OLDEST, ...program('e2e.mjs', '--only', 'play,install')]],
      again: `${ON_OLDEST} npm run e2e -- --only play,install`,
    },
  ]
}

/**
 * @param {string} tier
 * @param {string[]} files
 * @returns {Phase}
 */
function phaseOfTier(tier, files) {
  return {
    name: tier,
    what: 'the files of this tier',
    ...running(files),
    // The long mode of the chart's tests needs Helm 3 to be compiled.
    options: { long: tier !== 'simulated' },
    ...(files.includes(FRESH_DEBIAN) && { timedAs: FRESH_DEBIAN }),
    again: 'npm run verify:long -- --only FILE',
  }
}

/**
 * @param {string[]} files
 * @returns {Phase}
 */
function onOneCluster(files) {
  const named = files.filter((file) => rowOf(file)?.isNamed)
  const usual = new Set([...files.filter((file) => !named.includes(file)), RIGHTS])
  const args = ['--only', [...usual].join(), ...(named.length > 0 ? ['--also', named.join()] : [])]
  return {
    name: 'cluster',
    what: 'all journeys on one cluster',
    options: { long: false },
    commands: [program('e2e.mjs', ...args)],
    covers: files,
    again: 'npm run e2e -- --only JOURNEY',
  }
}
