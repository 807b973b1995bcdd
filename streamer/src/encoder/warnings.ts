// SPDX-License-Identifier: Apache-2.0
// Warnings of GStreamer's elements, which come with every buffer while something is short: one of a kind a minute says the same.
// Pure.

const QUIET_MS = 60_000

interface Reported {
  atMs: number
  /** How many of the kind came since. */
  more: number
}

/** Decides which warnings are passed on. */
export class Warnings {
  /** By element and words; figures differ from one to the next. */
  readonly #reported = new Map<string, Reported>()

  /** The text to pass on, with the number of those that were held back before it; undefined = hold it back. */
  take(element: string, message: string, nowMs: number): string | undefined {
    const text = `${element}: ${message}`
    const kind = text.replaceAll(/\d+/g, '0')
    const reported = this.#reported.get(kind)
    if (reported !== undefined && nowMs - reported.atMs < QUIET_MS) {
      reported.more += 1
      return undefined
    }
    this.#reported.set(kind, { atMs: nowMs, more: 0 })
    const more = reported?.more ?? 0
    return more === 0 ? text : `${text} (and ${more} times before)`
  }
}
