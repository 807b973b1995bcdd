// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Builds what an earlier release shipped, from its commit and with its own scripts, for the tests of upgrades.

import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { cacheRoot, root } from '../setup/paths.mjs'

/**
 * Runs a script in a new clone of a commit, and returns its output. The caller removes `work` after a success; after a
 * failure, the next attempt reuses the cache in there.
 * @param {string} commit
 * @param {string} work folder for the clone and its cache
 * @param {readonly string[]} args the script and its arguments
 * @returns {string}
 */
export function runInCommit(commit, work, args) {
  const clone = join(work, 'clone')
  rmSync(clone, { recursive: true, force: true })
  mkdirSync(clone, { recursive: true })
  // The release gets its own cache, because a build of images removes those of other sources.
  const cache = join(work, 'cache')
  // It also needs the worker of its own mediasoup version, which this machine may have compiled already.
  const workers = join(cacheRoot(), 'mediasoup-worker')
  if (existsSync(workers)) {
    cpSync(workers, join(cache, 'mediasoup-worker'), {
      recursive: true,
      filter: (path) => !basename(path).startsWith('making-'),
    })
  }
  // A release gets the distribution's compiler. Its worker would not start in its image with a newer libstdc++.
  const PATH = `/usr/bin:${process.env['PATH']}`
  const env = {
    ...process.env,
    PATH,
    MEDIASOUP_WORKER_BIN: undefined,
    NESTRI_SKIP_SETUP: undefined,
    NESTRI_CACHE: cache,
  }
  /** @type {(program: string, words: readonly string[]) => string} */
  const run = (program, words) =>
    execFileSync(program, words, { cwd: clone, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] })
  run('git', ['clone', '--quiet', '--no-checkout', root, '.'])
  run('git', ['checkout', '--quiet', commit])
  return run(process.execPath, args)
}
