// SPDX-License-Identifier: Apache-2.0
// @ts-check
// What a part of `npm run verify:long` is, and the pieces that long-parts.mjs makes them from.

import { join } from 'node:path'
import { pinnedNode, ownProgram, root } from '../setup/paths.mjs'
import { phases } from './phases.mjs'
import { isLeftOver } from './slow.mjs'
import { filesWith } from './table.mjs'

export const MINUTE_MS = 60_000

/** @type {(name: string, ...args: string[]) => string[]} */
export const program = (name, ...args) => [process.execPath, join(root, 'scripts', name), ...args]
/** @type {(...names: string[]) => string[]} */
export const tools = (...names) => [
  pinnedNode,
  '--disable-warning=ExperimentalWarning',
  ...ownProgram('tools/cluster/src/tools/main'),
  ...names,
]
/** @param {readonly string[]} files */
export const journeys = (files) => program('e2e.mjs', '--long', '--name', 'long', '--only', files.join())
/** @param {string[]} files */
export const tests = (files, atOnce = 1) => ({
  files,
  atOnce,
  timeoutMs: 30 * MINUTE_MS,
  fileDeadlineMs: 40 * MINUTE_MS,
})

/**
 * @typedef {Omit<import('./phases.mjs').Phase, 'deadlineMs'> & {group?: string, beforeJourneys?: string[][], again?: string}} Part
 *   `group` is a second name for `--only`, which several parts share. `beforeJourneys` is set if its rows need a cluster:
 *   its other commands. `again` is the command that repeats it, if `--only` does not
 */

/**
 * A part for the files of a phase of `npm test` that have slow tests and are in no other part. They run as
 * `npm test -- --all` runs them.
 * @param {string} name
 * @returns {Part}
 */
export function slowOf(name) {
  const ofPhase = phases.find((one) => one.name === name)?.tests ?? tests([])
  return {
    name: `slow-${name}`,
    group: 'slow',
    what: `the tests of the phase ${name} that CI leaves out`,
    options: { long: false },
    tests: { ...ofPhase, files: ofPhase.files.filter(isLeftOver) },
  }
}

/**
 * Adds the files that the table gives to a part. Journeys of e2e/cluster run after its commands, on one cluster.
 * @param {Part} part
 * @returns {Part}
 */
export function withRows(part) {
  const files = filesWith({ part: part.name })
  if (files.length === 0) return part
  if (part.timedAs !== undefined) return { ...part, covers: files }
  if (filesWith({ part: part.name, tier: 'cluster' }).length > 0) {
    const beforeJourneys = part.commands ?? []
    return { ...part, covers: files, beforeJourneys, commands: [...beforeJourneys, journeys(files)] }
  }
  const own = part.tests ?? tests([])
  return { ...part, tests: { ...own, files: [...own.files, ...files] } }
}
