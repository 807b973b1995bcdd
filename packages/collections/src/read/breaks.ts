// SPDX-License-Identifier: Apache-2.0
// Lets the portal answer while a loop runs over a large collection in the same process.

import { setImmediate } from 'node:timers/promises'

const SLICE_MS = 10
let lastBreakMs = 0

/** Await it in each turn of a long loop. It yields to the event loop every 10 ms. */
export async function takeBreak(): Promise<void> {
  if (performance.now() - lastBreakMs < SLICE_MS) return
  await setImmediate()
  lastBreakMs = performance.now()
}
