// SPDX-License-Identifier: Apache-2.0
// Compiles the test drivers.

import { execFile } from 'node:child_process'
import { access, constants } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'

const SOURCES = join(import.meta.dirname, '..', 'native')

/** Builds what is out of date, and returns the build folder. Whoever may not write to the clone gets the last build. */
export async function buildDrivers(): Promise<string> {
  const isWritable = await access(SOURCES, constants.W_OK).then(
    () => true,
    () => false,
  )
  if (isWritable) await promisify(execFile)('flock', ['Makefile', 'make', '--silent', '--jobs=2'], { cwd: SOURCES })
  return join(SOURCES, 'build')
}
