// SPDX-License-Identifier: Apache-2.0
// Reads the logs of a node's components.

import { open, readdir } from 'node:fs/promises'
import { basename } from 'node:path'

/** More than this is not read for a few last lines. */
const TAIL_BYTES = 256 * 1024

/** The last lines of a file; none where it is missing. */
export async function lastLines(file: string, count: number): Promise<string[]> {
  const handle = await open(file).catch(() => undefined)
  if (handle === undefined) return []
  try {
    const { size } = await handle.stat()
    const start = Math.max(0, size - TAIL_BYTES)
    const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(size - start), position: start })
    const lines = buffer.toString('utf8', 0, bytesRead).trimEnd().split('\n')
    return lines.slice(-count)
  } finally {
    await handle.close()
  }
}

/** Names of the logs in a folder. */
export async function logNames(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => [])
  return names
    .filter((name) => name.endsWith('.log'))
    .map((name) => basename(name, '.log'))
    .sort()
}
