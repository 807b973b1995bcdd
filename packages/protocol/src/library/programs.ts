// SPDX-License-Identifier: Apache-2.0
// Downloaded games that a host adds from the page, on one machine.

import * as v from 'valibot'

const MAX_PROGRAM_CHARS = 1_000

const line = v.pipe(
  v.string(),
  v.trim(),
  v.maxLength(MAX_PROGRAM_CHARS, `has more than ${MAX_PROGRAM_CHARS} characters`),
  v.regex(/^\P{Cc}*$/u, 'must be text without control characters'),
)

export const program = v.object({
  /** A Linux program or script, an AppImage or an `.exe`. */
  path: v.pipe(line, v.nonEmpty('is empty')),
  /** Spaces separate them, and quotes keep them together. No shell reads them. */
  arguments: line,
})
export type Program = v.InferOutput<typeof program>

export interface ProgramList {
  /** The library's folder, and those that the host has added. */
  folders: string[]
  paths: string[]
  /** False if the search has stopped at a limit. */
  isComplete: boolean
}
