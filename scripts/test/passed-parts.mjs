// SPDX-License-Identifier: Apache-2.0
// Remembers which parts of `npm run verify:long` have passed, so that a run resumes where the last one stopped.
// A pass counts only at the commit at which it was made.

import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** @typedef {Record<string, {commit: string, date: string, ms: number}>} Passed by the name of the part */

/**
 * The commit that a clone has checked out.
 * @param {string} clone
 * @returns {string | undefined} undefined if it has uncommitted changes, or is no git clone
 */
export function cleanCommit(clone) {
  const git = (...args) => spawnSync('git', ['-c', 'safe.directory=*', ...args], { cwd: clone, encoding: 'utf8' })
  const changes = git('status', '--porcelain')
  return changes.status === 0 && changes.stdout === '' ? git('rev-parse', 'HEAD').stdout.trim() : undefined
}

/**
 * @param {string} file
 * @returns {Passed} empty if the file is missing or damaged: the parts then run again
 */
export function readPassed(file) {
  try {
    return { ...JSON.parse(readFileSync(file, 'utf8')) }
  } catch (error) {
    if (error.code === 'ENOENT' || error instanceof SyntaxError) return {}
    throw error
  }
}

/**
 * Records the result of a part. A failure removes an earlier pass.
 * @param {string} file
 * @param {{name: string, ms: number, result: {failed: number}}} row
 * @param {string | undefined} commit without one, a pass is not recorded
 */
export function recordResult(file, { name, ms, result }, commit) {
  const passed = readPassed(file)
  if (result.failed > 0) delete passed[name]
  else if (commit !== undefined) passed[name] = { commit, date: new Date().toISOString(), ms }
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(`${file}.new`, `${JSON.stringify(passed, null, 2)}\n`)
  renameSync(`${file}.new`, file)
}

/**
 * The parts that have not passed at this commit, or all if every one has. The part whose last pass is oldest comes first,
 * so that runs which are stopped early still reach every part in turn.
 * @template {{name: string}} Part
 * @param {string} file
 * @param {readonly Part[]} parts
 * @param {{commit: string | undefined, restart?: boolean}} options `restart`: forget all results first
 * @returns {Part[]}
 */
export function remaining(file, parts, { commit, restart = false }) {
  if (restart) rmSync(file, { force: true })
  const passed = readPassed(file)
  const left = parts.filter(({ name }) => commit === undefined || passed[name]?.commit !== commit)
  const dateOf = ({ name }) => passed[name]?.date ?? ''
  return (left.length > 0 ? left : [...parts]).sort((a, b) => dateOf(a).localeCompare(dateOf(b)))
}
