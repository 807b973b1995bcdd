// SPDX-License-Identifier: Apache-2.0
// Keeps a session from starting in a home where its game could not save.

import type { StatsFs } from 'node:fs'
import { NestriError } from '@nestri/protocol'

/** With less space, a game that overwrites its save may leave an empty file. */
export const FULL_BYTES: number = 4 * 1024 * 1024

/** @throws {NestriError} ERR_HOME_FULL */
export function requireSpaceToSave({ bavail, blocks, bsize }: Pick<StatsFs, 'bavail' | 'blocks' | 'bsize'>): void {
  // Some network and FUSE file systems report no size.
  if (blocks > 0 && bavail * bsize < FULL_BYTES)
    throw new NestriError('ERR_HOME_FULL', { free: `${Math.floor((bavail * bsize) / 1024)} KiB` })
}
