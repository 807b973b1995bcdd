// SPDX-License-Identifier: Apache-2.0
// @ts-check
// What CI and `--changed` leave to `npm run verify:long`, according to table.txt.

import { rowOf, ROWS } from './table.mjs'

/** Leaves out the whole file. */
const ALL = 'all'

/**
 * By file: `ALL`, or parts of the titles of its slow tests.
 * @type {Readonly<Record<string, 'all' | readonly string[]>>}
 */
export const SLOW = Object.fromEntries(
  ROWS.filter(({ level, slowTitles }) => level !== 'ci' || slowTitles.length > 0).map(({ file, level, slowTitles }) => [
    file,
    level === 'ci' ? slowTitles.map(({ pattern }) => pattern) : ALL,
  ]),
)

/**
 * Whether CI runs any test of a file.
 * @param {string} file
 */
export function runsInCi(file) {
  return SLOW[file] !== ALL
}

/**
 * Journeys that pull their images from a registry, after which the node no longer starts them under their preloaded names.
 * They run after the check of the operator's rights, so `--beyond-ci` need not repeat them.
 */
export const FROM_REGISTRY = ['install', 'upgrade-page']

/** Is 1 during the level release, also in the programs that its parts start. */
export const RELEASE_VARIABLE = 'NESTRI_TEST_RELEASE'

/**
 * Whether the level release runs a file. It runs the whole file, because a slow test may build on those before it.
 * @param {string} file
 */
export function runsInRelease(file) {
  const row = rowOf(file)
  return row !== undefined && [row, ...row.slowTitles].some(({ level }) => level === 'release')
}

/**
 * Why a run of a file contradicts its row: the table says that CI or the level release runs it, and all
 * its tests have skipped themselves.
 * @param {string} file
 * @param {{passed: number, failed: number}} counts
 * @returns {string | undefined}
 */
export function emptyRunProblem(file, { passed, failed }) {
  const level = rowOf(file)?.level
  if (passed + failed > 0 || (level !== 'ci' && level !== 'release')) return undefined
  return `it ran no test, but scripts/test/table.txt says ${level}: give this machine what it skips for, or give it another level`
}

/**
 * Whether a file has tests that neither CI nor a part of its own runs. The whole file runs again for them, because a
 * slow test may build on those before it.
 * @param {string} file
 */
export function isLeftOver(file) {
  return file in SLOW && rowOf(file)?.part === undefined
}

/**
 * The options of `node --test` that leave out the slow tests of a file.
 * @param {string} file
 * @returns {string[]}
 */
export function skipOptions(file) {
  const titles = SLOW[file]
  return typeof titles === 'object' ? titles.map((title) => `--test-skip-pattern=${title}`) : []
}
