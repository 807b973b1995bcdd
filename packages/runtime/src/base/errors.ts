// SPDX-License-Identifier: Apache-2.0
// What an expected failure looks like to the plumbing: any error that carries a stable code and a hint for the reader.

/** An error that is told in one sentence with a hint, without a stack trace. Others of this form are told so, too. */
export class ExpectedError extends Error {
  override readonly name: string = 'ExpectedError'
  /** Stable code of the error catalogue. */
  readonly code: string
  /** What the reader can do about it. */
  readonly hint: string
  /** Exit status of the program that dies of it; 1 when absent. */
  declare readonly exitCode?: number

  constructor({ code, message, hint }: { code: string; message: string; hint: string }) {
    super(message)
    this.code = code
    this.hint = hint
  }
}

/** Whether `error` is told as a sentence (true) or as an unexpected failure with its stack (false). */
export function isExpectedError(error: unknown): error is ExpectedError {
  return (
    error instanceof Error &&
    'hint' in error &&
    typeof error.hint === 'string' &&
    'code' in error &&
    typeof error.code === 'string'
  )
}

/** Reasons of the system for which a file or folder cannot be used. */
const FILE_REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file or folder',
  ENOTDIR: 'a part of its path is a file',
  EEXIST: 'something else is in its place',
  EISDIR: 'it is a folder',
  EACCES: 'this user may not use it',
  EPERM: 'this user may not use it',
  EROFS: 'its disk is read-only',
  ENOSPC: 'its disk is full',
  EDQUOT: "this user's share of its disk is used up",
  ENAMETOOLONG: 'its name is too long',
}

/** A sentence for a file or folder that cannot be used; undefined = the error is about something else. */
export function fileProblem(error: unknown): string | undefined {
  const { code = '', path } = (error ?? {}) as NodeJS.ErrnoException
  const reason = Object.hasOwn(FILE_REASONS, code) ? FILE_REASONS[code] : undefined
  return reason === undefined || path === undefined ? undefined : `${path} cannot be used: ${reason} (${code})`
}

/** EX_CONFIG of sysexits: the configuration is wrong, starting again is of no use. */
export const EXIT_CONFIG = 78

/** Ends a program with a given status after its message has been printed as it is. */
export class ExitError extends Error {
  override readonly name = 'ExitError'
  readonly exitCode: number

  constructor(exitCode: number, message: string) {
    super(message)
    this.exitCode = exitCode
  }
}

/** The message of anything that can be thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
