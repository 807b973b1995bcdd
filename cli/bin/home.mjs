// SPDX-License-Identifier: Apache-2.0
// Where the programs are: in a clone that, else in a folder of the user's own, one for each version. Packages belong to root
// where it installed them, and npm empties their folders.

import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync } from 'node:fs'
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { takeWorker } from '../../scripts/setup/worker-package.mjs'

const packageFolder = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '')
/** What the package brings. */
const brought = join(packageFolder, 'build', 'app')

/** Whether this is a clone of the project. */
export const isClone = existsSync(join(packageFolder, 'local', 'src', 'main.ts'))

/** The prefix under which npm has installed the package: it is in lib/node_modules there. */
export const npmPrefix = join(packageFolder, '..', '..', '..')

/** Folder of all copies. */
export function copiesFolder(env = process.env) {
  const data = env.XDG_DATA_HOME ?? ''
  return join(isAbsolute(data) ? data : join(env.HOME || homedir(), '.local', 'share'), 'nestri', 'programs')
}

/** Name of this version's copy: two builds of one version differ. */
function copyName({ version }) {
  return `${version}-${readFileSync(join(brought, 'id'), 'utf8').slice(0, 8)}`
}

/** The folder from which this version's programs run; made if it is missing. Its set-up removes older ones. */
export function programFolder() {
  if (isClone) return packageFolder
  const manifest = JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8'))
  const name = copyName(manifest)
  const folder = join(copiesFolder(), name)
  if (!existsSync(folder)) makeCopy(copiesFolder(), name)
  takeWorker(packageFolder, manifest.name, folder)
  return folder
}

/** Copies what the package brings. */
function makeCopy(parent, name) {
  mkdirSync(parent, { recursive: true })
  const making = mkdtempSync(join(parent, 'making-'))
  cpSync(brought, making, { recursive: true })
  renameSync(join(making, 'lock.json'), join(making, 'package-lock.json'))
  renameSync(making, join(parent, name))
}
