// SPDX-License-Identifier: Apache-2.0
// The one error of the tools' builder that a person sees: what failed, and what to do about it.

/** What helps where the cache cannot be written. */
export const CACHE_HINT = 'Make its folder writable, or set NESTRI_CACHE to a folder that is.'

/** A program could not be provided. */
export class ToolsError extends Error {
  override readonly name = 'ToolsError'
  readonly code = 'ToolsFailed'
  /** What the reader can do about it. */
  readonly hint: string

  /** @param message one sentence, where a program failed followed by the end of its output */
  constructor(message: string, hint: string, options?: ErrorOptions) {
    super(message, options)
    this.hint = hint
  }
}
