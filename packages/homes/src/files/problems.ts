// SPDX-License-Identifier: Apache-2.0
// Why something was not done to a home, in words for its owner.

import { NestriError } from '@nestri/protocol'

/** An error whose hint says that nothing was changed. */
export function refusal(detail: string): NestriError {
  return new NestriError('ERR_LIBRARY_STATE', { detail })
}

/** A refusal for one of the limits that the host sets. */
export function overLimit(detail: string): NestriError {
  return refusal(`${detail}; the host can raise this limit`)
}

/** The system's code of an error, or an empty string. */
export function codeOf(error: unknown): string {
  return String((error as NodeJS.ErrnoException | undefined)?.code ?? '')
}

/** Explains a system's code. Its message would name the host's paths. */
export function describeCode(code: string): string {
  return code === 'ENOSPC' || code === 'EDQUOT'
    ? 'the disk of the saved games is too full'
    : `the saved games cannot be read or written (${code || 'unknown error'})`
}

/** Returns undefined if `use` finds nothing at its path, or a link or file on the way there. */
export function unlessAbsent<T>(use: () => T): T | undefined {
  try {
    return use()
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(codeOf(error))) return undefined
    throw error
  }
}

/** Returns undefined if `use` throws. A running game can remove a folder, or its permissions, at any moment. */
export function attempt<T>(use: () => T): T | undefined {
  try {
    return use()
  } catch {
    return undefined
  }
}
