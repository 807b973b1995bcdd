// SPDX-License-Identifier: Apache-2.0
// Decides when a layer's unchanged copies of the host's files are looked for, so that a session ends without a long wait.

import type { HostCopies } from '@nestri/homes'
import { logFailure, pause } from '@nestri/runtime'

/** Start scripts make most copies at once, so the pauses double. */
const FIRST_PAUSE_MS = 1_000
const MAX_PAUSE_MS = 300_000
const END_DEADLINE_MS = 3_000

/**
 * Lets the host's updates through, and then records new copies while the game runs. Dispose of the result once the
 * layers are unmounted. A failure, such as a full disk, leaves the layer as it is and does not affect the session.
 */
export async function followHostUpdates(copies: HostCopies, signal: AbortSignal): Promise<AsyncDisposable> {
  await logFailure(copies.followUpdates(signal), "a layer may hide the game's update", signal)
  const [ended, overdue] = [new AbortController(), new AbortController()]
  const watch = async (): Promise<void> => {
    for (let ms = FIRST_PAUSE_MS, isLast = false; !isLast; ms = Math.min(2 * ms, MAX_PAUSE_MS)) {
      await pause(ms, ended.signal)
      isLast = ended.signal.aborted
      await logFailure(
        copies.record(overdue.signal),
        "a layer's copies of the game's files were not recorded",
        overdue.signal,
      )
    }
    await logFailure(
      copies.dropEqual(overdue.signal),
      "a layer keeps unchanged copies of the game's files",
      overdue.signal,
    )
  }
  const watching = watch()
  return {
    [Symbol.asyncDispose]: async () => {
      using _deadline = setTimeout(() => overdue.abort(), END_DEADLINE_MS)
      ended.abort()
      await watching
    },
  }
}
