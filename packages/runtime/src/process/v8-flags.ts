// SPDX-License-Identifier: Apache-2.0
// Options of Node for the two processes of a runner.

/**
 * They handle a few messages a second, and need neither a large young generation nor optimizing compilers. That saves
 * about 8 MiB in each. The runner's image and scripts/serve.mjs repeat the list.
 */
export const RUNNER_V8_FLAGS: readonly string[] = ['--max-semi-space-size=1', '--no-opt', '--no-maglev']
