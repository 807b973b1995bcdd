// SPDX-License-Identifier: Apache-2.0
// The files that are collected from a tester's session (ADR 73): their limits, their names, and how they reach the portal.

import * as v from 'valibot'
import { shortText } from '../messages/message.ts'

const MIB = 2 ** 20

export const RESULT_FILE_LIMITS = {
  files: 20,
  sessionBytes: 32 * MIB,
  /** Of a longer text file, only the end is kept, so that a log leaves space for a dump. */
  textBytes: 8 * MIB,
  /** Beyond one of these two, the files of the oldest sessions are dropped. */
  allBytes: 2_048 * MIB,
  days: 30,
  noteChars: 600,
} as const

/** In base64, a part stays below the 1 MiB that a relay forwards. */
export const RESULT_PART_BYTES: number = MIB / 2
/** Even in characters of four bytes, a name stays below the 255 bytes of Linux. */
const MAX_NAME_CHARS = 56
const WINDOWS_DEVICE = /^(con|prn|aux|nul|(com|lpt)\p{N})(\.|$)/iu

export interface ResultFile {
  name: string
  bytes: number
}

/** What one session has left. Its content is that of `files`, one after the other. */
export interface ResultOffer {
  files: ResultFile[]
  /** Sentences on what is missing. */
  note: string
}

/** A part of a session's content. `allBytes` is the size of the whole, as its record has it. */
export interface ContentRange {
  session: string
  start: number
  bytes: number
  allBytes: number
}

export const collectorCommands = {
  /**
   * Each part repeats the offer. One with the offset 0 begins the upload again. It needs the header
   * `Authorization: Bearer SESSION.TOKEN`, so that a stranger is refused before the large body is read.
   */
  'add-result-files': v.object({
    files: v.pipe(
      v.array(v.object({ name: shortText, bytes: v.pipe(v.number(), v.safeInteger(), v.minValue(0)) })),
      v.maxLength(RESULT_FILE_LIMITS.files),
    ),
    note: v.pipe(v.string(), v.maxLength(RESULT_FILE_LIMITS.noteChars)),
    offset: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
    /** In base64. */
    data: v.string(),
  }),
}

/** A name that is harmless in a folder of any system, on a page and in a terminal. It keeps such a name as it is. */
export function cleanFileName(name: string): string {
  // Its end has the extension.
  const short = (name.match(/[^]/gu) ?? ['_']).slice(-MAX_NAME_CHARS).join('')
  const plain = short.replaceAll(/[^\p{L}\p{N}._+-]|^[.+-]|\.$/gu, '_')
  return WINDOWS_DEVICE.test(plain) ? cleanFileName(plain.replace(/^(.)./u, '$1_')) : plain
}

/** Gives each file a clean name that no other has, also where case does not count. */
export function withCleanNames<T extends { name: string }>(files: readonly T[]): T[] {
  const taken = new Set<string>()
  return files.map((file) => {
    const clean = cleanFileName(file.name)
    let name = clean
    for (let number = 2; taken.has(name.toLowerCase()); number++)
      name = cleanFileName(clean.replace(/(\.[^.]{1,8})?$/u, `-${number}$1`))
    taken.add(name.toLowerCase())
    return { ...file, name }
  })
}

export function bytesOfFiles(files: readonly ResultFile[] = []): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0)
}
