// SPDX-License-Identifier: Apache-2.0
// Narrows phases down to some of their test files.

import { spawnSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { pinnedNode, root } from '../setup/paths.mjs'

/**
 * The files that globs match, glob by glob. Node 26 expands them, because this process may be an older Node.
 * @param {readonly string[]} globs
 * @returns {string[]}
 */
export function expand(globs) {
  const program =
    "console.log([...new Set(process.argv.slice(1).flatMap((glob) => require('node:fs').globSync(glob).sort()))].join('\\n'))"
  const { stdout } = spawnSync(pinnedNode, ['-e', program, ...globs], { cwd: root, encoding: 'utf8' })
  return stdout.split('\n').filter((file) => file !== '')
}

/**
 * A phase's files, or those that the user has named. A folder selects among the phase's own. A named file runs
 * whichever phase it belongs to.
 * @param {readonly string[]} own globs
 * @param {readonly string[]} named globs and folders
 * @returns {string[]}
 */
export function filesToRun(own, named) {
  const all = expand(own)
  if (named.length === 0) return all
  const filesOf = (path) => {
    const whole = resolve(root, path)
    return statSync(whole).isFile() ? path : all.filter((file) => resolve(root, file).startsWith(`${whole}/`))
  }
  return [...new Set(expand(named).flatMap(filesOf))]
}

/**
 * Keeps the test files that `keep` accepts, and drops phases that have none left. A phase that is one program is kept or
 * dropped as a whole, by the paths that it covers. Checks cover no path and are always kept.
 * @param {readonly import('./phases.mjs').Phase[]} phases
 * @param {(path: string) => boolean} keep
 * @returns {import('./phases.mjs').Phase[]}
 */
export function narrow(phases, keep) {
  return phases.flatMap((phase) => {
    if (phase.tests === undefined) return (phase.covers?.some(keep) ?? true) ? [phase] : []
    const files = expand(phase.tests.files).filter(keep)
    return files.length === 0 ? [] : [{ ...phase, tests: { ...phase.tests, files } }]
  })
}
