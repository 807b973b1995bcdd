// SPDX-License-Identifier: Apache-2.0
// Fetches the files that testers' sessions have left, and writes them to FOLDER/SESSION/files/NAME.

import { lstat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { MAX_READ_BYTES, MAX_READ_PARTS } from '@nestri/portal/invites'
import type { FilePart, InviteAnswer, InviteRequest, ReadPart } from '@nestri/portal/invites'
import { cleanFileName, SESSION_ROOM } from '@nestri/protocol/library'
import type { TestResult } from '@nestri/protocol/library'
import { ExitError, printable, replaceFile } from '@nestri/runtime'

type Part = FilePart & { path: string; fileBytes: number }

/**
 * A file that an earlier run has written is not fetched again. None gets the executable bit.
 * @returns how many files the folder has now, and the sessions whose files the library has lost
 * @throws {ExitError} for a name or a link that could lead elsewhere; what `ask` throws
 */
export async function writeFiles(
  results: readonly TestResult[],
  output: string,
  ask: (request: InviteRequest) => Promise<InviteAnswer>,
): Promise<{ count: number; lost: string[] }> {
  const lost = new Set<string>()
  const parts: Part[] = []
  for (const { session, files = [] } of results)
    for (const file of files) parts.push(...(await missingParts(output, session, file)))
  let chunks: Buffer[] = []
  for (const batch of batchesOf(parts)) {
    const asked = batch.map(({ session, name, start, bytes }) => ({ session, name, start, bytes }))
    const answers = (await ask({ action: 'read-result-files', parts: asked })).data as ReadPart[]
    for (const [at, { session, path, start, bytes, fileBytes }] of batch.entries()) {
      const { base64 } = answers[at] ?? {}
      const chunk = Buffer.from(base64 ?? '', 'base64')
      if (base64 === undefined || chunk.length !== bytes) lost.add(session)
      chunks = start === 0 ? [chunk] : [...chunks, chunk]
      if (start + bytes === fileBytes && !lost.has(session)) await replaceFile(path, Buffer.concat(chunks))
    }
  }
  const count = results.reduce((sum, { session, files = [] }) => sum + (lost.has(session) ? 0 : files.length), 0)
  return { count, lost: [...lost] }
}

async function missingParts(output: string, session: string, file: { name: string; bytes: number }): Promise<Part[]> {
  const { name, bytes: fileBytes } = file
  if (!SESSION_ROOM.test(session) || name !== cleanFileName(name))
    throw new ExitError(1, 'A record has an invalid file name.')
  const path = join(output, session, 'files', name)
  const statsOf = async (one: string) => await lstat(one).catch(() => undefined)
  for (const folder of [dirname(dirname(path)), dirname(path)])
    if ((await statsOf(folder))?.isSymbolicLink())
      throw new ExitError(1, `${printable(folder)} is a link, and testers' files are not written through one.`)
  const present = await statsOf(path)
  if (present?.isFile() && present.size === fileBytes) return []
  return Array.from({ length: Math.max(1, Math.ceil(fileBytes / MAX_READ_BYTES)) }, (_, at) => {
    const start = at * MAX_READ_BYTES
    return { session, name, start, bytes: Math.min(MAX_READ_BYTES, fileBytes - start), path, fileBytes }
  })
}

/** On a cluster each request starts a process, so small files travel together. */
function* batchesOf(parts: readonly Part[]): Generator<Part[]> {
  let batch: Part[] = []
  for (const part of parts) {
    const bytes = batch.reduce((sum, one) => sum + one.bytes, part.bytes)
    if (bytes > MAX_READ_BYTES || batch.length === MAX_READ_PARTS) {
      yield batch
      batch = []
    }
    batch.push(part)
  }
  if (batch.length > 0) yield batch
}
