// SPDX-License-Identifier: Apache-2.0
// Where things lie: the clone, the cache outside it, stamps and logs inside it; and hashes of files.

import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile, readdir } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The clone's root folder. */
export const root = fileURLToPath(new URL('../../', import.meta.url)).replace(/\/$/, '')

/** Stamps live in node_modules, so that `npm ci` voids them together with the tools that they were made with. */
export const stampFolder = join(root, 'node_modules', '.cache', 'nestri')

/** Where Node keeps our sources as it runs them: without it each process makes JavaScript of them again, for 17 MiB. */
export const compileCache = join(root, 'node_modules', '.cache', 'compile')

/** Output of long steps, one file each. */
export const logFolder = join(root, 'build', 'log')

/** Node 26 from npm: `npm ci` puts it here. */
export const pinnedNode = join(root, 'node_modules', '.bin', 'node')

/**
 * What Node 26 is told to run one of our programs: TypeScript in a clone, what was compiled of it in an installed package.
 * @param {string} name from the root, without an extension, e.g. `local/src/main`
 */
export function ownProgram(name) {
  const file = ['.ts', '.js'].map((extension) => join(root, `${name}${extension}`)).find((path) => existsSync(path))
  return ['--conditions=source', file ?? join(root, `${name}.ts`)]
}

/**
 * The folder for what is expensive to make and belongs to no clone: NESTRI_CACHE, else XDG_CACHE_HOME/nestri, else
 * ~/.cache/nestri. A user without a home gets one in the clone.
 */
export function cacheRoot(env = process.env) {
  if (env.NESTRI_CACHE) return env.NESTRI_CACHE
  if (env.XDG_CACHE_HOME) return join(env.XDG_CACHE_HOME, 'nestri')
  try {
    return join(env.HOME || homedir(), '.cache', 'nestri')
  } catch {
    // A CI container may run as a user that passwd lacks. The cache holds programs, so a name in /tmp would not be safe.
    return join(root, 'build', 'cache')
  }
}

/** All files under `folder`, sorted, leaving out the names in `without`. */
async function filesUnder(folder, without) {
  const entries = await readdir(folder, { withFileTypes: true })
  const lists = await Promise.all(
    entries
      .filter((entry) => !without.includes(entry.name))
      .map((entry) => {
        const path = join(folder, entry.name)
        return entry.isDirectory() ? filesUnder(path, without) : [path]
      }),
  )
  return lists.flat().sort()
}

/**
 * A hash over the names and contents of files; a folder counts with all that is under it.
 * @param {string[]} paths files or folders inside the clone
 * @param {string[]} [without] names of files and folders to leave out
 */
export async function hashOf(paths, without = []) {
  const hash = createHash('sha256')
  for (const path of paths) {
    const files = await filesUnder(path, without).catch((error) => {
      if (error.code === 'ENOTDIR') return [path]
      throw error
    })
    for (const file of files) {
      hash.update(`${relative(root, file)}\0`)
      hash.update(await readFile(file))
    }
  }
  return hash.digest('hex')
}

/** The text of a file, or undefined where there is none. */
export async function readIfThere(path) {
  return readFile(path, 'utf8').catch((error) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined
    throw error
  })
}

/**
 * A JSON file that can be made again. Undefined if it is missing, or if a power cut has left it empty or cut off.
 * @param {string} path
 */
export async function readRecord(path) {
  const text = await readIfThere(path)
  try {
    return JSON.parse(text ?? '') ?? undefined
  } catch {
    return undefined
  }
}
