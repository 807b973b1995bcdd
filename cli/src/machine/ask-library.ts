// SPDX-License-Identifier: Apache-2.0
// How `nestri close`, `open`, `invite` and `results` reach the library: by the socket of `nestri host-link`, so with the same rights.

import { readConfig } from '@nestri/local/config'
import type { LaunchConfig } from '@nestri/local/config'
import { asServiceUser, sudoHint } from '@nestri/local/control/service-user'
import { askAll, UNKNOWN_REQUEST } from '@nestri/local/control/socket'
import type { Answers } from '@nestri/local/control/socket'
import { ExitError, printable } from '@nestri/runtime'

/**
 * The result throws an ExitError if no library answers.
 * @param failure begins the message if the library refuses
 * @param config by default, under sudo, this gives up root for the system service's user
 */
export function libraryAsker<Q extends keyof Answers>(
  question: Q,
  failure: string,
  config: LaunchConfig = asServiceUser(readConfig({ isQuiet: true })),
): (request: object) => Promise<Answers[Q]> {
  return async (request) => {
    const reply = (await askAll(config.dataFolder, question, request)).find(({ kind }) => kind === 'library')
    if (reply === undefined)
      throw new ExitError(1, `No library runs with the data in ${config.dataFolder}.${sudoHint(config)}`)
    if ('answer' in reply) return reply.answer
    const isOld = reply.problem === UNKNOWN_REQUEST
    const problem = isOld ? 'an earlier release runs it. Restart it, or use the Host page' : printable(reply.problem)
    throw new ExitError(1, `${failure}: ${problem}.`)
  }
}
