// SPDX-License-Identifier: Apache-2.0
// Keeps backups and restores out of the disk space in which games save.

import { formatBytes } from '@nestri/protocol/library'
import { spareBytes } from '../space.ts'

const CHECK_EVERY_BYTES = 128 * 1024
/** Covers the data between two checks and in pipes, also if it unpacks into tiny files of one block each. */
const IN_FLIGHT_BYTES = 2 * 1024 ** 2

export type Filter = (chunks: AsyncIterable<Buffer>) => AsyncGenerator<Buffer>

export class Reserve {
  readonly #freeDisk: number | undefined

  /** @param freeDisk the value of `--limit free-disk` */
  constructor(freeDisk: number | undefined) {
    this.#freeDisk = freeDisk
  }

  /** How much may still be written to the disk of `path`; negative if it is at its reserve. */
  spareBytes(path: string): number {
    return spareBytes(path, this.#freeDisk) - IN_FLIGHT_BYTES
  }

  /** @throws ENOSPC if `bytes` more do not fit on the disk of `path` */
  require(path: string, bytes = 0): void {
    const spare = this.spareBytes(path)
    if (bytes <= spare) return
    const sizes = bytes > 0 ? ` (${formatBytes(bytes)} of data, ${formatBytes(Math.max(0, spare))} available)` : ''
    const message = `the disk of ${path} has no space for it${sizes}. Some space stays free for games; --limit free-disk=SIZE changes how much`
    throw Object.assign(new Error(message), { code: 'ENOSPC' })
  }

  /** Passes a stream on, and fails before one of these disks reaches its reserve. */
  guard(paths: readonly string[]): Filter {
    const check = (): void => {
      for (const path of paths) this.require(path)
    }
    return async function* (chunks) {
      let uncheckedBytes = Infinity
      for await (const chunk of chunks) {
        uncheckedBytes += chunk.length
        if (uncheckedBytes >= CHECK_EVERY_BYTES) {
          check()
          uncheckedBytes = 0
        }
        yield chunk
      }
    }
  }
}
