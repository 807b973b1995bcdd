// SPDX-License-Identifier: Apache-2.0
// Options of V8 for the two processes of a runner. They handle a few messages a second, and need neither a large young
// generation nor optimizing compilers. That saves about 8 MiB in each.

import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** The first viewer joins as soon as a room streams, and needs the CPU more. */
const RELEASE_AFTER_MS = 1_000
let releaseTimer: NodeJS.Timeout | undefined

/** The runner's image and scripts/serve.mjs repeat the list. */
export const RUNNER_V8_FLAGS: readonly string[] = ['--max-semi-space-size=1']

/** Call it once the program has loaded. On the command line, these flags make Node compile its own modules again. */
export function stopOptimizing(): void {
  setFlagsFromString('--no-opt --no-maglev')
}

/**
 * Call it when the program has started its work; only the first call counts. It soon frees the garbage and the bytecode of
 * the start, which V8 would keep because a runner allocates too little to cause a full collection.
 */
export function releaseStartMemory(): void {
  releaseTimer ??= setTimeout(() => {
    setFlagsFromString('--expose-gc')
    runInNewContext('gc({ type: "major", execution: "sync", flavor: "last-resort" })')
  }, RELEASE_AFTER_MS).unref()
}
