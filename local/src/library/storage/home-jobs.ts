// SPDX-License-Identifier: Apache-2.0
// Runs the portal's jobs on this machine's homes, in turn with the rooms that use them.

import { lstat, mkdtemp, readdir, realpath, symlink } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { checkUpload, onlyLooks, runHomeJob, spareBytes } from '@nestri/homes'
import type { HomeJobs } from '@nestri/portal'
import { NestriError } from '@nestri/protocol'
import { homeName } from '@nestri/protocol/library'
import * as v from 'valibot'
import type { LaunchConfig } from '../../config.ts'
import { homePlaces, openHome } from '../../room/home.ts'
import { removeGameFolder } from '../../sandbox/remove-folder.ts'
import { unlessMissing } from './reserved-file.ts'

/** Longer than a game usually gets to save. */
const LOCK_WAIT_MS = 60_000

/** The jobs on the homes of a data folder. Uploads and downloads wait in `transferFolder`. */
export function localHomeJobs(
  { dataFolder, path }: Pick<LaunchConfig, 'dataFolder' | 'path'>,
  transferFolder: string,
  freeDisk?: number,
): HomeJobs {
  const lock = async (name: string, end: AbortSignal): Promise<AsyncDisposable> => {
    const late = new AbortController()
    const detail = 'another room is using these saved games'
    using _timer = setTimeout(() => late.abort(new NestriError('ERR_LIBRARY_STATE', { detail })), LOCK_WAIT_MS)
    const signal = AbortSignal.any([end, late.signal])
    return await openHome({ name, room: 'saved-games', dataFolder, path, signal, onWait: () => undefined })
  }
  return {
    transferFolder,
    spareBytes: () => spareBytes(transferFolder, freeDisk),
    looksDuringPlay: true,
    list: async () => {
      const lists = ['homes', 'layers', 'copies'].map(
        async (part) => (await readdir(join(dataFolder, part)).catch(unlessMissing)) ?? [],
      )
      return [...new Set((await Promise.all(lists)).flat())].filter((name) => v.is(homeName, name))
    },
    run: async ({ home, job, file, signal }) => {
      await checkUpload(job, file)
      await using _lock = onlyLooks(job) ? undefined : await lock(home, signal)
      return await runHomeJob({ ...homePlaces(dataFolder, home), freeDisk }, job, file, signal)
    },
    remove: async (name, signal) => {
      await using _lock = await lock(name, signal)
      const { copies, layers, home } = homePlaces(dataFolder, name)
      for (const folder of [copies, layers, home]) await removePart(folder)
    },
  }
}

/** A link is the host's own, and what it leads to stays. Another link to it is set aside, so that sandboxes still hide it. */
async function removePart(folder: string): Promise<void> {
  const real = await realpath(folder).catch(unlessMissing)
  if (real !== undefined && (await lstat(folder)).isSymbolicLink())
    await symlink(real, join(await mkdtemp(join(dirname(folder), '.nestri-restore-old-')), basename(folder)))
  await removeGameFolder(folder)
}
