// SPDX-License-Identifier: Apache-2.0
// Builds this machine's template of thin Wine prefixes (ADR 48), once for each version of Wine. Games can only read it.

import { join } from 'node:path'
import type { NestriRoomSpec } from '@nestri/protocol'
import { findProgram, isInDist, lockFile, makeFolder, ownProgram, spawnChild, untilAborted } from '@nestri/runtime'
import type { LaunchConfig } from '../config.ts'
import { NODE } from '../process/programs.ts'

const HELPER = isInDist(import.meta.url)
  ? '../../../../streamer/dist/src/runner/windows/main'
  : '../../../streamer/src/runner/windows/main'

/** Whether a room's prefix comes from the machine's template. Another Wine, or Proton, builds its own in the sandbox. */
export function usesTemplate({ flavor, runner }: NestriRoomSpec): boolean {
  return flavor === 'windows' && !runner.launchCommand.some((word) => /\/bin\/wine(64)?$|umu-run$/.test(word))
}

/**
 * Returns the folder that has the template, or undefined without Wine. A build goes on if the signal aborts.
 * @param onWait told if this will take long
 * @throws with Wine's last line; the signal's reason
 */
export async function ensureWineTemplate(
  { dataFolder, path }: Pick<LaunchConfig, 'dataFolder' | 'path'>,
  signal: AbortSignal,
  onWait: () => void = () => undefined,
): Promise<string | undefined> {
  if (findProgram('wine', path) === undefined) return undefined
  const folder = join(dataFolder, 'sandbox', 'wine')
  const build = async (): Promise<string> => {
    await makeFolder(folder)
    const hint = `Make ${dataFolder} writable.`
    await using _lock = await lockFile(`${folder}.lock`, { env: { PATH: path }, hint, signal, onWait })
    const [command, ...args] = [...NODE, ownProgram(HELPER, import.meta.url), 'template', folder]
    const env = { PATH: path, HOME: folder, LANG: 'C.UTF-8' }
    const child = spawnChild({ name: 'wine', command, args, env, stdin: 'ignore', onStdout: onWait })
    if ((await child.exited).code !== 0) throw new Error(child.stderrTail().at(-1) ?? 'Windows could not be prepared')
    return folder
  }
  const built = await Promise.race([build(), untilAborted(signal).then(() => undefined)])
  signal.throwIfAborted()
  return built
}
