// SPDX-License-Identifier: Apache-2.0
// Options of V8 for the two processes of a runner. They handle a few messages a second, and need neither a large young
// generation nor optimizing compilers. That saves about 8 MiB in each.

import { setFlagsFromString } from 'node:v8'

/** The runner's image and scripts/serve.mjs repeat the list. */
export const RUNNER_V8_FLAGS: readonly string[] = ['--max-semi-space-size=1']

/** Call it once the program has loaded. On the command line, these flags make Node compile its own modules again. */
export function stopOptimizing(): void {
  setFlagsFromString('--no-opt --no-maglev')
}
