// SPDX-License-Identifier: Apache-2.0
// Our programs start others of ours, which are TypeScript in a clone and JavaScript where they were compiled.

import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * Path of another program of ours.
 * @param name relative to the file that asks, without an extension, e.g. `./sweep-main`
 * @param url `import.meta.url` of that file
 */
export function ownProgram(name: string, url: string): string {
  return fileURLToPath(new URL(`${name}${extname(url)}`, url))
}

/** Whether a file stands where images have it, in `dist/src`, and not in `src`. */
export function isInDist(url: string): boolean {
  return url.includes('/dist/src/')
}
