// SPDX-License-Identifier: Apache-2.0
// Remembers which parts of `npm run verify:long` have passed, so that a run resumes where the last one stopped.
// A pass holds only for the inputs that it was made with.

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** @typedef {Record<string, {commit: string, date: string, ms: number, fingerprint?: string}>} Passed by the name of the part */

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
 * @param {string} commit
 * @param {string} [fingerprint] of the part's inputs before it ran
 */
export function recordResult(file, { name, ms, result }, commit, fingerprint) {
  const passed = readPassed(file)
  if (result.failed > 0) delete passed[name]
  else passed[name] = { commit, date: new Date().toISOString().slice(0, 10), ms, fingerprint }
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(`${file}.new`, `${JSON.stringify(passed, null, 2)}\n`)
  renameSync(`${file}.new`, file)
}

/**
 * Whether a part has passed with the inputs that it has now. Earlier releases recorded no fingerprint.
 * @param {Passed} passed
 * @param {{name: string, fingerprint?: string}} part
 */
export function hasPassed(passed, { name, fingerprint }) {
  return fingerprint !== undefined && passed[name]?.fingerprint === fingerprint
}

/**
 * The parts without a valid pass. After a complete round the next one starts from the first part.
 * @template {{name: string, fingerprint?: string}} Part
 * @param {string} file
 * @param {readonly Part[]} parts
 * @param {{restart?: boolean}} [options] `restart`: forget all results first
 * @returns {Part[]}
 */
export function remaining(file, parts, { restart = false } = {}) {
  const passed = readPassed(file)
  const left = parts.filter((part) => !hasPassed(passed, part))
  if (!restart && left.length > 0) return left
  rmSync(file, { force: true })
  return [...parts]
}
