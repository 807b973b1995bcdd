// SPDX-License-Identifier: Apache-2.0
// The package with the media worker for one processor, which npm installs beside the command's where there is one. Its
// worker goes to where the set-up of the programs looks for it.

import { chmodSync, cpSync, existsSync, mkdirSync, renameSync } from 'node:fs'
import { createRequire } from 'node:module'
import { arch } from 'node:os'
import { dirname, join } from 'node:path'

/** Where the programs have a worker that came with them. */
export const BROUGHT_WORKER = join('relay', 'worker', 'brought', 'mediasoup-worker')

/**
 * Name of the package with the worker.
 * @param {string} command name of the command's package
 * @param {string} cpu as Node calls it
 */
export function workerPackageName(command, cpu = arch()) {
  return `${command}-worker-linux-${cpu}`
}

/**
 * Copies the worker into the programs, where it is installed and they have none yet.
 * @param {string} packageFolder of the command
 * @param {string} command name of its package
 * @param {string} programs their folder
 */
export function takeWorker(packageFolder, command, programs) {
  const target = join(programs, BROUGHT_WORKER)
  if (existsSync(target)) return
  let source
  try {
    // npm puts it into the command's package or beside it.
    const { resolve } = createRequire(join(packageFolder, 'package.json'))
    source = resolve(`${workerPackageName(command)}/mediasoup-worker`)
  } catch (error) {
    if (error.code === 'MODULE_NOT_FOUND') return
    throw error
  }
  const aside = `${target}.${process.pid}`
  mkdirSync(dirname(target), { recursive: true })
  cpSync(source, aside)
  chmodSync(aside, 0o755)
  renameSync(aside, target)
}
