// SPDX-License-Identifier: Apache-2.0
// Checks the media worker that MEDIASOUP_WORKER_BIN names. Released units set that variable to a copy, which an update
// of the clone leaves behind. A worker of another mediasoup starts, but misreads the relay's messages.

import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { NestriError } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'

/** A worker cannot tell its version, so its messages do. A script that starts a worker has neither of them. */
export const WORKER_TEXTS = {
  ofEveryVersion: "you don't seem to be my real father!",
  /** Since mediasoup 3.42. */
  ofOurVersion: 'setting DTLS versions',
} as const

async function isOlderWorker(file: string): Promise<boolean> {
  // If the file is missing or unreadable, its start reports that.
  const bytes = await readFile(file).catch(() => Buffer.of())
  return bytes.includes(WORKER_TEXTS.ofEveryVersion) && !bytes.includes(WORKER_TEXTS.ofOurVersion)
}

/**
 * Returns the worker to start: the named one, or else if that is too old the first of `own` that exists.
 * @throws {NestriError} ERR_WORKER if it is too old, and there is no other
 */
export async function chooseWorker(
  named: string | undefined,
  own: readonly string[],
  log: Pick<Logger, 'warn'>,
): Promise<string | undefined> {
  if (named === undefined || !(await isOlderWorker(named))) return named
  const problem = `MEDIASOUP_WORKER_BIN names ${named}, which is the worker of an older mediasoup`
  const other = own.find((file) => file !== named && existsSync(file))
  if (other === undefined) throw new NestriError('ERR_WORKER', { detail: problem })
  log.warn(`${problem}; using ${other} instead. Unset the variable, or run nestri service install again`)
  return other
}
