// SPDX-License-Identifier: Apache-2.0
// The session's variables as a runner in a sandbox gets them. The runner is on the host's network, so it must load nothing
// from a place that the game can write. Pure.

import { isAbsolute } from 'node:path'
import { toGameEnv } from '@nestri/protocol'
import { isWithin } from '@nestri/runtime'
import { RUNNER_FOLDER, TEMPORARY_FOLDERS } from './layout.ts'

/** Drivers' variables are passed on by prefix, which those of online services share: NVIDIA_API_KEY, VK_ACCESS_TOKEN. */
const SECRET = /(KEY|TOKEN|SECRET|PASSWORD|PASSWD|_PASS|_AUTH|CREDENTIAL)S?(_|$)/
const NVIDIA_SERVICE =
  /^NVIDIA_(?!(VISIBLE_DEVICES|DRIVER_CAPABILITIES|DISABLE_REQUIRE|TF32_OVERRIDE|(REQUIRE|MIG|WINE)_\w+)$)/
const SEARCH_PATH = /(PATH|DIRS?|FILES|FILENAMES|REGISTRY|SCANNER)(_1_0)?$/

/** @param isWritable whether a game could write one of the host's paths */
export function sandboxEnv(
  session: Readonly<Record<string, string>>,
  isWritable: (path: string) => boolean,
): Record<string, string> {
  const isSafe = (path: string): boolean =>
    isAbsolute(path) && !TEMPORARY_FOLDERS.some((folder) => isWithin(folder, path)) && !isWritable(path)
  const runner: Record<string, string> = {}
  // The sandbox has no FUSE, with which an AppImage would mount itself.
  const game: Record<string, string> = { TMPDIR: '/tmp', APPIMAGE_EXTRACT_AND_RUN: '1' }
  for (const [name, value] of Object.entries(session)) {
    if (SECRET.test(name) || NVIDIA_SERVICE.test(name)) continue
    const safe = SEARCH_PATH.test(name) ? value.split(':').filter(isSafe).join(':') : value
    if (safe !== '') runner[name] = safe
    if (safe !== value && !name.startsWith('GST_')) game[name] = value
  }
  return {
    ...runner,
    ...toGameEnv(game),
    HOME: RUNNER_FOLDER,
    TMPDIR: `${RUNNER_FOLDER}/tmp`,
    NODE_COMPILE_CACHE: `${RUNNER_FOLDER}/.cache/node`,
    // The game may signal the runner, and SIGUSR1 opens Node's debugger.
    NODE_OPTIONS: `${runner['NODE_OPTIONS'] ?? ''} --disable-sigusr1`.trim(),
  }
}
