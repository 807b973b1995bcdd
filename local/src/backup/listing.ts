// SPDX-License-Identifier: Apache-2.0
// Reads what GNU tar prints: its listing of the members that it writes, and the names in its messages. Pure.

import { addMember, partName } from '@nestri/homes/backup'
import type { Counts } from '@nestri/homes/backup'

/** A device has two numbers for a size, and a time that no calendar has is one number. */
const LISTED = /^(\S)\S{9,} +\d+\/\d+ +(\d+)(,\d+)? +-?\d+(?:-\d\d-\d\d \d\d:\d\d)? +(.*)$/
const ESCAPES: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

/** Counts a line of tar's listing for its part. Returns false for any other line. */
export function countListed(counts: Counts, line: string): boolean {
  const [, type, size = '', minor, name = ''] = LISTED.exec(line) ?? []
  if (type === undefined) return false
  const part = partName(name)
  // Only parts that are folders are named with a final dot.
  const isInFolder = part !== '' && name.startsWith('/./', part.length)
  addMember(counts, isInFolder ? unescaped(part).toString('latin1') : '', minor === undefined ? BigInt(size) : 0n)
  return true
}

/** The bytes of a name that tar has printed. */
export function unescaped(name: string): Buffer {
  const text = Buffer.from(name)
    .toString('latin1')
    .replaceAll(/\\([0-7]{3}|.)/g, (_, code: string) =>
      code.length > 1 ? String.fromCodePoint(Number.parseInt(code, 8)) : (ESCAPES[code] ?? code),
    )
  return Buffer.from(text, 'latin1')
}
