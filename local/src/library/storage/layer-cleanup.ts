// SPDX-License-Identifier: Apache-2.0
// Removes the copies of the host's files that sessions have left in their layers, also before a crash. It works on homes
// that nobody uses, and lets go of one as soon as somebody waits for it.

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isUnsettled, settleLayers } from '@nestri/homes'
import { logFailure, pause } from '@nestri/runtime'
import type { LaunchConfig } from '../../config.ts'
import { borrowHome, homePlaces } from '../../room/home.ts'

const POLL_MS = 5_000
/** After a failure, so that a damaged layer is not read again and again. */
const RETRY_MS = 600_000

/** Works in the background until the result is disposed of. */
export function keepLayersClean({ dataFolder, path }: Pick<LaunchConfig, 'dataFolder' | 'path'>): AsyncDisposable {
  const end = new AbortController()
  const { signal } = end
  const retryAtMs = new Map<string, number>()
  const clean = async (name: string): Promise<void> => {
    const places = homePlaces(dataFolder, name)
    if (performance.now() < (retryAtMs.get(name) ?? 0) || !isUnsettled(places)) return
    await using home = await borrowHome({ name, dataFolder, path, signal })
    if (home === undefined) return
    const stop = AbortSignal.any([signal, home.wanted])
    await logFailure(settleLayers(places, stop), "a layer keeps unchanged copies of the game's files", stop)
    if (!stop.aborted && isUnsettled(places)) retryAtMs.set(name, performance.now() + RETRY_MS)
  }
  const repeat = async (): Promise<void> => {
    while (!signal.aborted) {
      for (const name of await readdir(join(dataFolder, 'layers')).catch(() => []))
        await logFailure(clean(name), "a home's layers were not cleaned", signal)
      await pause(POLL_MS, signal)
    }
  }
  const running = repeat()
  return {
    [Symbol.asyncDispose]: async () => {
      end.abort()
      await running
    },
  }
}
