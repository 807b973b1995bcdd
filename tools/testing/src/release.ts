// SPDX-License-Identifier: Apache-2.0
// The programs of a released commit, to run beside today's.

import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { ROOT } from './config.ts'
import type { RelayHost } from './relay.ts'

/**
 * Clones a commit into `build/` and sets it up with its own scripts, which takes minutes the first time. The result turns
 * a command line for this clone into one for that clone.
 */
export function setUpRelease(commit: string, goal: 'node' | 'relay' | 'start'): RelayHost {
  const clone = `${ROOT}build/released-${commit}/`
  if (!existsSync(clone)) execFileSync('git', ['clone', '--quiet', '--no-checkout', ROOT, clone])
  execFileSync('git', ['checkout', '--quiet', commit], { cwd: clone })
  const env = ['--unset=NESTRI_SKIP_SETUP', 'MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD=1']
  // A release gets the distribution's compiler, for which it was written.
  const setUp = [
    'sh',
    '-c',
    'PATH=/usr/bin:$PATH exec "$@"',
    'sh',
    process.execPath,
    'scripts/setup.mjs',
    '--for',
    goal,
  ]
  execFileSync('env', [...env, ...setUp], { cwd: clone })
  return { command: (program, args) => [program, args.map((arg) => arg.replace(ROOT, () => clone))] }
}
