// SPDX-License-Identifier: Apache-2.0
// Import for its effect: libdatachannel's threads keep a test's process alive, and its own cleanup() races with objects
// that the garbage collector still holds. So the process is ended when its tests have been reported.

import { after } from 'node:test'

const REPORTED_MS = 300
/** A hook that fails skips the later ones, including ours. */
const CLEAN_UP_WITHIN_MS = 180_000

const exitIn = (ms: number): void => void setTimeout(() => process.exit(), ms).unref()

after((context) => {
  exitIn(CLEAN_UP_WITHIN_MS)
  // A hook that is added now runs after those of the test file, so their clean-up is not cut short.
  if ('after' in context) context.after(() => exitIn(REPORTED_MS))
})
