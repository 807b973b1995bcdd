// SPDX-License-Identifier: Apache-2.0
// Runs find(1), which walks a large tree many times faster than Node.

import { execFile } from 'node:child_process'

const MAX_OUTPUT_BYTES = 256 * 2 ** 20

/**
 * Returns what find prints, split at NUL. Folders that cannot be read are left out.
 * @throws if find cannot be run to its end
 */
export async function find(args: readonly string[]): Promise<string[]> {
  return await new Promise((resolve, reject) => {
    execFile('find', args, { cwd: '/', maxBuffer: MAX_OUTPUT_BYTES }, (error, stdout) => {
      if (error === null || error.code === 1) resolve(stdout.split('\0').slice(0, -1))
      else reject(new Error(`find failed: ${error.message}`))
    })
  })
}
