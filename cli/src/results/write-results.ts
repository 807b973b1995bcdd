// SPDX-License-Identifier: Apache-2.0
// `nestri results`, apart from how it reaches the portal: writes the records of testers' sessions into a folder.

import { join } from 'node:path'
import type { InviteAnswer, InviteRequest } from '@nestri/portal/invites'
import { RESULT_LIMITS, SESSION_ROOM } from '@nestri/protocol/library'
import type { TestResults } from '@nestri/protocol/library'
import { ExitError, printable, replaceFile } from '@nestri/runtime'
import { toCsv } from './csv.ts'
import { writeFiles } from './write-files.ts'

export const FAILED = 'nestri results has failed'

interface ResultsOptions {
  game?: string | undefined
  output?: string | undefined
}

/**
 * Replaces the files of an earlier run, and leaves other files in the folder.
 * @throws {ExitError} what `ask` throws
 */
export async function writeResults(
  { game, output = 'nestri-results' }: ResultsOptions,
  ask: (request: InviteRequest) => Promise<InviteAnswer>,
): Promise<void> {
  const { data } = await ask({ action: 'list-results', ...(game !== undefined && { game }) })
  const { results, dropped } = data as TestResults
  await replaceFile(join(output, 'sessions.csv'), toCsv(results))
  await replaceFile(join(output, 'sessions.json'), `${JSON.stringify(results, undefined, 2)}\n`)
  for (const result of results) {
    if (!SESSION_ROOM.test(result.session)) throw new ExitError(1, `${FAILED}: a record has no valid session.`)
    if (result.output !== undefined) await replaceFile(join(output, result.session, 'output.txt'), `${result.output}\n`)
  }
  const count = results.length === 1 ? '1 session' : `${results.length} sessions`
  process.stderr.write(`Wrote ${count} to ${printable(join(output, 'sessions.csv'))}.\n`)
  const files = await writeFiles(results, output, ask)
  if (files.count > 0)
    process.stderr.write(`Collected files: ${files.count}, in ${printable(join(output, '*/files'))}.\n`)
  if (files.lost.length > 0)
    process.stderr.write(`The library no longer has the files of these sessions: ${files.lost.join(', ')}.\n`)
  if (dropped > 0)
    process.stderr.write(
      `The library has dropped ${dropped} older records, of all games. It keeps at most ${RESULT_LIMITS.records}, for ${RESULT_LIMITS.days} days.\n`,
    )
}
