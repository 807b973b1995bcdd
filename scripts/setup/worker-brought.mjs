// SPDX-License-Identifier: Apache-2.0
// Our media worker as a release brings it, built already. The release wrote down what its workers are, so that no other one
// is taken for them.

import { existsSync } from 'node:fs'
import { arch } from 'node:os'
import { join } from 'node:path'
import { BROUGHT_WORKER } from './worker-package.mjs'
import { readIfThere, root } from './paths.mjs'
import { checksum } from './worker-cache.mjs'

/** SHA-256 of each worker of the release, by processor; only installed programs have it. */
export const BROUGHT_CHECKSUMS = join('relay', 'worker', 'brought.json')

/**
 * The worker that was installed with the programs in `folder`.
 * @param {string} [folder]
 * @returns {Promise<string | undefined>} undefined = none was
 * @throws {Error} where it is not the release's
 */
export async function broughtWorker(folder = root) {
  const binary = join(folder, BROUGHT_WORKER)
  const checksums = await readIfThere(join(folder, BROUGHT_CHECKSUMS))
  if (checksums === undefined || !existsSync(binary)) return undefined
  const [expected, actual] = [JSON.parse(checksums)[arch()], await checksum(binary)]
  if (actual !== expected) throw new Error(`its SHA-256 is ${actual}, not ${expected}`)
  return binary
}
