// SPDX-License-Identifier: Apache-2.0
// What layers and mirrors need to know about the content of a game's file.

import { createHash } from 'node:crypto'
import type { Hash } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'

/** The SHA-256 of a content. Other work runs between its chunks. */
export async function hashOf(chunks: Iterable<Buffer>, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256')
  for (const chunk of chunks) {
    hash.update(chunk)
    await setImmediate(undefined, { signal })
  }
  return hash.digest('hex')
}

/** Whether two contents have the same chunks. `digest` gets all of the first. Other work runs in between. */
export async function areEqual(
  one: Iterable<Buffer>,
  other: Generator<Buffer>,
  digest: Hash | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  using _closing = { [Symbol.dispose]: () => void other.return(undefined) }
  let isEqual = true
  for (const chunk of one) {
    digest?.update(chunk)
    const next: IteratorResult<Buffer> | undefined = isEqual ? other.next() : undefined
    isEqual = next?.done === false && next.value.equals(chunk)
    if (!isEqual && digest === undefined) return false
    await setImmediate(undefined, { signal })
  }
  return isEqual && other.next().done === true
}

/** Whether these are the first bytes of a file that Linux can run. */
export function startsProgram(bytes: Buffer): boolean {
  return ['\x7fELF', '#!'].some((magic) => bytes.toString('latin1', 0, magic.length) === magic)
}

/** A shared library starts like a program, but is loaded without the permission to run. */
export function isLibrary(name: string): boolean {
  return /\.so(\.\d+)*$/.test(name)
}
