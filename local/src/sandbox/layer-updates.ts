// SPDX-License-Identifier: Apache-2.0
// Decides when a session looks for its layer's unchanged copies of the host's files, so that it ends without a long wait.

import type { HostCopies } from '@nestri/homes'
import { logFailure, pause } from '@nestri/runtime'

/** Start scripts make most copies at once, so the pauses double. */
const FIRST_PAUSE_MS = 1_000
const MAX_PAUSE_MS = 300_000
/** A library does the rest in the background. A single room's launcher ends with its game. */
const END_DEADLINE_MS = { library: 1_000, room: 3_000 }

/**
 * Lets the host's updates through, and then compares new copies while the game runs. Dispose of the result once the
 * layers are unmounted. A failure, such as a full disk, leaves the layer as it is and does not affect the session.
 */
export async function followHostUpdates(
  copies: HostCopies,
  { signal, isInLibrary }: { signal: AbortSignal; isInLibrary?: boolean },
): Promise<AsyncDisposable> {
  await logFailure(copies.prepare(signal), "a layer may hide the game's update", signal)
  const [ended, overdue] = [new AbortController(), new AbortController()]
  const watch = async (): Promise<void> => {
    const consequence = "a layer keeps unchanged copies of the game's files"
    for (let ms = FIRST_PAUSE_MS; !ended.signal.aborted; ms = Math.min(2 * ms, MAX_PAUSE_MS)) {
      await pause(ms, ended.signal)
      await logFailure(copies.record(ended.signal), consequence, ended.signal)
    }
    await logFailure(copies.settle(overdue.signal), consequence, overdue.signal)
  }
  const watching = watch()
  return {
    [Symbol.asyncDispose]: async () => {
      using _deadline = setTimeout(() => overdue.abort(), END_DEADLINE_MS[isInLibrary === true ? 'library' : 'room'])
      ended.abort()
      await watching
    },
  }
}
