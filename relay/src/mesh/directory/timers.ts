// SPDX-License-Identifier: Apache-2.0
// The directory's monotonic clock and timers. Simulations replace them.

export interface Timers {
  /** Monotonic milliseconds; only differences mean something. */
  monotonicMs: () => number
  /** Runs `task` once in `delayMs`. Returns the undo, which may be called late. */
  after: (delayMs: number, task: () => void) => () => void
}

/** The machine's time. */
export const systemTimers: Timers = {
  monotonicMs: () => performance.now(),
  after: (delayMs, task) => {
    const timer = setTimeout(task, delayMs)
    return () => clearTimeout(timer)
  },
}
