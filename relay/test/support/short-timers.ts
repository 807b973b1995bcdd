// SPDX-License-Identifier: Apache-2.0
// Lets a test see the relay's long timeouts expire.

const SHORT_TIMERS = new URL('./short-timers-main.ts', import.meta.url)

/** Environment for `startRelay` that shortens the relay's timeouts: `{ 15_000: 3_000 }` makes those of 15 s take 3 s. */
export function shortTimers(shortenedMs: Readonly<Record<number, number>>): Record<string, string> {
  return { NODE_OPTIONS: `--import=${SHORT_TIMERS.href}`, TEST_SHORT_TIMERS: JSON.stringify(shortenedMs) }
}
