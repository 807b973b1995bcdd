// SPDX-License-Identifier: Apache-2.0
// `nestri uninstall`: removes what nestri has made outside its package. Saved games are in their players' own folders.

import { existsSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { cacheRoot } from '../setup/paths.mjs'
import { copiesFolder, isClone, isInUse } from './home.mjs'

const USAGE = `nestri uninstall [--keep-cache]

Removes the copy of the programs, the certificate for --lan and everything built for them. Saved games stay.`

/**
 * @param {string[]} args
 * @returns {[text: string, status?: number]}
 */
export function uninstall(args) {
  const unknown = args.find((arg) => arg !== '--keep-cache')
  if (unknown !== undefined) return [USAGE, ['--help', '-h'].includes(unknown) ? 0 : 64]
  const data = dirname(copiesFolder())
  if (isInUse(copiesFolder())) return ['a room is still running: end it first, with Ctrl-C where you started it', 1]
  const folders = [data, ...(args.includes('--keep-cache') ? [] : [cacheRoot()])].filter((path) => existsSync(path))
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
  rmSync(join(dirname(data), 'applications', 'nestri-view.desktop'), { force: true })
  const removed = folders.length === 0 ? 'There was nothing to remove.' : `Removed ${folders.join(' and ')}.`
  const rest = isClone
    ? 'This clone is yours to delete.'
    : 'npm uninstall -g nestri-on-kubernetes removes the command. Debian packages stay, because other programs may use them.'
  return [`${removed}\n${rest}`]
}
