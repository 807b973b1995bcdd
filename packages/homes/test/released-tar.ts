// SPDX-License-Identifier: Apache-2.0
// Releases up to 0.3.0 import tar 7. Their sources, unpacked inside this clone, would otherwise find today's version.

import { mkdirSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** Gives the released sources in `folder` their own version of tar. */
export function linkReleasedTar(folder: string): void {
  mkdirSync(join(folder, 'node_modules'), { recursive: true })
  symlinkSync(dirname(fileURLToPath(import.meta.resolve('tar-7/package.json'))), join(folder, 'node_modules/tar'))
}
