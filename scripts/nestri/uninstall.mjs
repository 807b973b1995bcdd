// SPDX-License-Identifier: Apache-2.0
// `nestri uninstall`: removes what nestri has made outside its package. It never removes saved games.

import { existsSync, readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { cacheRoot } from '../setup/paths.mjs'
import { copiesFolder, isClone, isInUse } from './home.mjs'

const USAGE = `nestri uninstall [--keep-cache]

Removes the copy of the programs, the certificate for --lan and everything built for them. Saved games stay.`

/** What may be removed from the data folder. The rest stays, because it also holds players' homes. */
const OWN = /^(programs|trusted-relays|view-tokens|lan-.*)$/

/** @param {string} folder */
const entriesOf = (folder) => (existsSync(folder) ? readdirSync(folder) : [])

/**
 * @param {string[]} args
 * @returns {[text: string, status?: number]}
 */
export function uninstall(args) {
  const unknown = args.find((arg) => arg !== '--keep-cache')
  if (unknown !== undefined) return [USAGE, ['--help', '-h'].includes(unknown) ? 0 : 64]
  const data = dirname(copiesFolder())
  if (isInUse(copiesFolder())) return ['a room is still running: end it first, with Ctrl-C where you started it', 1]
  const own = entriesOf(data).filter((name) => OWN.test(name))
  const cache = args.includes('--keep-cache') || !existsSync(cacheRoot()) ? [] : [cacheRoot()]
  const paths = [...own.map((name) => join(data, name)), ...cache]
  for (const path of paths) rmSync(path, { recursive: true, force: true })
  const keeps = entriesOf(data).length > 0
  if (!keeps && existsSync(data)) rmSync(data, { recursive: true })
  rmSync(join(dirname(data), 'applications', 'nestri-view.desktop'), { force: true })
  const removed = paths.length === 0 ? 'There was nothing to remove.' : `Removed ${paths.join(', ')}.`
  const rest = isClone
    ? 'This clone is yours to delete.'
    : 'npm uninstall -g nestri-on-kubernetes removes the command. Debian packages stay, because other programs may use them.'
  return [[removed, ...(keeps ? [`Saved games stay in ${data}.`] : []), rest].join('\n')]
}
