// SPDX-License-Identifier: Apache-2.0
// Logs the failure of work that its caller can do without, such as cleaning up.

import { messageOf } from './base/errors.ts'
import { createLogger } from './log.ts'
import type { Logger } from './log.ts'

/** Some work is repeated for each file of a folder, and may fail for all of them. */
const REPEAT_AFTER_MS = 60_000

const loggedAtMs = new Map<string, number>()
let log: Logger | undefined

/**
 * Waits for `work`, and logs a warning if it fails. Never rejects. The same warning is logged at most once a minute.
 * @param consequence a constant sentence that says what did not happen
 * @param signal of the work. Work that it has stopped has not failed
 */
export async function logFailure(work: Promise<unknown>, consequence: string, signal?: AbortSignal): Promise<void> {
  try {
    await work
  } catch (error) {
    const nowMs = performance.now()
    if (signal?.aborted === true || nowMs - (loggedAtMs.get(consequence) ?? -Infinity) < REPEAT_AFTER_MS) return
    loggedAtMs.set(consequence, nowMs)
    // With a name of its own, because the launcher's terminal leaves out a runner's other warnings.
    log ??= createLogger('storage')
    log.warn(`${consequence}: ${messageOf(error)}`)
  }
}
