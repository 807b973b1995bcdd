// SPDX-License-Identifier: Apache-2.0
// Finds an unused file name, so that recordings and screenshots are never overwritten.

import { existsSync } from 'node:fs'
import { join, parse } from 'node:path'

/** `path`, or the first of `name-2.ext`, `name-3.ext` and so on that does not exist. */
export function freeName(path: string): string {
  const { dir, name, ext } = parse(path)
  let free = path
  for (let number = 2; existsSync(free); number++) free = join(dir, `${name}-${number}${ext}`)
  return free
}
