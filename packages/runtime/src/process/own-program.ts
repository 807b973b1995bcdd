// SPDX-License-Identifier: Apache-2.0
// Our programs start others of ours, which are TypeScript in a clone and JavaScript where they were compiled.

import { readFileSync, statSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * Path of another program of ours. In a clone, that is its bundle if the set-up has made one of the present sources
 * (scripts/setup/bundles.mjs).
 * @param name relative to the file that asks, without an extension, e.g. `./sweep-main`
 * @param url `import.meta.url` of that file
 */
export function ownProgram(name: string, url: string): string {
  const file = fileURLToPath(new URL(`${name}${extname(url)}`, url))
  const bundle = file.replace(/^(.*)\/src\/(.*)\.ts$/, '$1/build/$2.js')
  return bundle !== file && isFresh(bundle) ? bundle : file
}

function isFresh(bundle: string): boolean {
  try {
    const inputs = JSON.parse(readFileSync(`${bundle}.inputs`, 'utf8')) as Record<string, number>
    return Object.entries(inputs).every(
      ([path, changedMs]) => statSync(join(dirname(bundle), path)).mtimeMs === changedMs,
    )
  } catch {
    return false
  }
}

/** Whether a file stands where images have it, in `dist/src`, and not in `src`. */
export function isInDist(url: string): boolean {
  return url.includes('/dist/src/')
}
