// SPDX-License-Identifier: Apache-2.0
// Standard output and error for programs that matter more than their words: a reader that is gone or does not read, a full
// disk and a terminal that was closed cost lines and nothing else.

import { fstatSync, writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import { withDeadline } from './base/clock.ts'

/** What waits for a reader that does not read, in bytes; more is dropped. */
const MAX_WAITING_BYTES = 1_048_576

export interface Output {
  /** Writes `text`, or drops it. Never throws and never waits for a reader. */
  write: (text: string) => void
}

/** Standard output. */
export const standardOutput: Output = openOutput(1, () => process.stdout)
/** Standard error. */
export const standardError: Output = openOutput(2, () => process.stderr)

/** Keeps errors of standard output and error from ending the program, also where something else writes to them. */
export function ignoreOutputErrors(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
}

/** Waits until what was written is on its way, but not for readers that do not read. */
export async function flushOutput(withinMs = 1_000): Promise<void> {
  const written = [process.stdout, process.stderr]
    .filter(({ writable, writableLength }) => writable && writableLength > 0)
    .map(async (stream) => await new Promise<void>((resolve) => stream.write('', () => resolve())))
  await withDeadline(Promise.all(written), withinMs, 'the last words').catch(() => undefined)
}

function openOutput(fd: 1 | 2, stream: () => NodeJS.WriteStream): Output {
  const toFile = isFile(fd)
  return {
    write: (text) => {
      if (toFile) {
        try {
          // A stream would stay closed after its first error: there may be room on the disk again.
          writeSync(fd, text)
        } catch {
          // ENOSPC, EIO, EDQUOT.
        }
        return
      }
      const { writable, writableLength } = stream()
      if (writable && writableLength < MAX_WAITING_BYTES) stream().write(text)
    },
  }
}

/** Whether writing there cannot wait for a reader. */
function isFile(fd: number): boolean {
  try {
    const stat = fstatSync(fd)
    return stat.isFile() || (stat.isCharacterDevice() && !isatty(fd))
  } catch {
    return false
  }
}
