// SPDX-License-Identifier: Apache-2.0
// Lets a game in a pod save beside its files (ADR 42). The pod's init container looks for this file to tell whether an
// image can do that, so its path must not change.

import { realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { clearMirrors, fillMirror, mirrorPath, ORIGINALS_FOLDER } from '@nestri/homes'
import type { MirrorSettings } from '@nestri/homes'
import { NestriError } from '@nestri/protocol'
import { logFailure, messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'

/** Fits into the end of a pod's grace period. The lock's next holder does the rest. */
const CLEAR_MS = 3_000
const MAX_NAMED = 5

/**
 * Fills the game's folder. Dispose of the result after the game has ended, and before the home is unlocked.
 * @param lost aborts if the home's lock is lost
 * @throws {NestriError} ERR_HOME_FULL
 */
export async function openMirror(
  home: string,
  settings: MirrorSettings,
  { signal, lost, log }: { signal: AbortSignal; lost: AbortSignal; log: Logger },
): Promise<AsyncDisposable> {
  const { folder } = settings
  await using stack = new AsyncDisposableStack()
  stack.defer(async () => {
    if (lost.aborted) return
    const cleared = clearMirrors(home, AbortSignal.any([lost, AbortSignal.timeout(CLEAR_MS)]))
    await logFailure(cleared, "the mirror of the game's folder is cleared at the next start", lost)
  })
  try {
    // It was mounted before we had the lock. A new pod mounts the right one.
    if ((await stat(folder)).ino !== (await stat(join(home, mirrorPath(settings)))).ino)
      throw new Error('its saves were replaced while the pod started')
    const linked = await fillMirror({ home, originals: ORIGINALS_FOLDER + (await realpath(folder)) }, settings, signal)
    if (linked.length > 0) {
      const names = linked.slice(0, MAX_NAMED).join(', ')
      log.info(`the game cannot change ${linked.length} large files or folders, such as ${names} (docs/storage.md)`)
    }
  } catch (cause) {
    signal.throwIfAborted()
    if (['ENOSPC', 'EDQUOT'].includes((cause as NodeJS.ErrnoException).code ?? ''))
      throw new NestriError('ERR_HOME_FULL', { free: '0 KiB' })
    throw new Error(`${folder} could not be prepared for saving: ${messageOf(cause)}`, { cause })
  }
  return stack.move()
}
