// SPDX-License-Identifier: Apache-2.0
// The sentence that a program of ours ends with: what went wrong and its code, `the link has expired (ERR_TOKEN_EXPIRED)`, with
// a hint in the next line. Whoever started it finds the sentence among its last lines. Pure.

import { EXIT_CONFIG, ExitError, isExpectedError, messageOf } from '../base/errors.ts'

export interface ExitMessage<Code extends string = string> {
  message: string
  code: Code
  hint: string
}

/** The sentence of a program that ends by `error`, on one line. */
export function formatExitMessage(error: unknown): string {
  if (error instanceof ExitError) {
    const code = error.exitCode === EXIT_CONFIG ? ' (ERR_CONFIG)' : ''
    return `${error.message.trim().replaceAll('\n', '; ')}${code}`
  }
  return `${messageOf(error)} (${isExpectedError(error) ? error.code : 'ERR_INTERNAL'})`
}

/**
 * The last such sentence in the lines that a program has written, if there is one.
 * @param codes has the codes that count as keys; without it all do
 */
export function findExitMessage<Code extends string>(
  lines: readonly string[],
  codes?: Readonly<Record<Code, unknown>>,
): ExitMessage<Code> | undefined {
  for (let i = lines.length - 1; i >= 0; i--) {
    const [, message, code] = /^(.*) \((ERR_[A-Z_]+)\)$/.exec(lines[i] ?? '') ?? []
    if (message === undefined || code === undefined || (codes && !Object.hasOwn(codes, code))) continue
    return { message, code: code as Code, hint: lines[i + 1] ?? '' }
  }
  return undefined
}
