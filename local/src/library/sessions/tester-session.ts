// SPDX-License-Identifier: Apache-2.0
// What differs for a tester's session on one machine: its sandbox, the name of its build, and the files that it leaves.

import { stat } from 'node:fs/promises'
import { isAbsolute, join } from 'node:path'
import { collectFiles } from '@nestri/homes/results'
import type { Collected } from '@nestri/homes/results'
import type { NestriGameSpec, NestriRoomSpec } from '@nestri/protocol'
import type { Wish } from '@nestri/protocol/library'
import { sessionSpec, testerNetwork, testProblem } from '@nestri/room'
import type { GameRun } from '../../room/game-run.ts'
import { findProgram } from '@nestri/runtime'
import type { SandboxPolicy } from '../../sandbox/sandbox.ts'

export type OnFiles = (session: string, files: Collected) => void

/**
 * The game's own sandbox, without the host's network.
 * @throws if testers must not play the game, which may have changed since the portal checked it
 */
export function testerSandbox(game: NestriGameSpec, own: SandboxPolicy | undefined): SandboxPolicy {
  const problem = testProblem(game, sessionSpec(game))
  if (problem !== undefined || own === undefined)
    throw new Error(`testers cannot play it, because ${problem ?? 'this machine has no sandbox'}`)
  return { ...own, network: testerNetwork(own.network) }
}

/**
 * Disposing of the result stops the game, and collects its files. Do that before the prepared `run` removes its home.
 * Undefined unless a tester plays a game that names files.
 */
export function collectAtEnd(
  run: GameRun,
  game: NestriGameSpec,
  { room, isTester }: Wish,
  onFiles: OnFiles,
): AsyncDisposable | undefined {
  const { home, sandbox } = run
  const { collect: paths = [] } = game
  if (!isTester || paths.length === 0 || home === undefined) return undefined
  const own = sandbox?.ownLayer && { root: sandbox.ownLayer.store, path: sandbox.ownLayer.files }
  return {
    [Symbol.asyncDispose]: async () => {
      await run.stop()
      onFiles(
        room,
        await collectFiles({ paths, home: home.folder, own, isWindows: sessionSpec(game).flavor === 'windows' }),
      )
    },
  }
}

/** Names a build by the last change of the files in the game's command. Empty if the command names no file. */
export async function buildOf({ runner }: NestriRoomSpec, searchPath: string): Promise<string> {
  const { launchCommand, workingDirectory } = runner
  const named = launchCommand.map((word) => (isAbsolute(word) ? word : join(workingDirectory, word))).filter(isAbsolute)
  const own = await changeTimes(named)
  // A shell or emulator on the PATH says less about a build than the game's own files do.
  const times = own.length > 0 ? own : await changeTimes([findProgram(launchCommand[0] ?? '', searchPath) ?? ''])
  // Swedish writes local time as ISO 8601 does.
  return times.length === 0 ? '' : new Date(Math.max(...times)).toLocaleString('sv')
}

async function changeTimes(paths: readonly string[]): Promise<number[]> {
  const found = await Promise.all(paths.map(async (path) => await stat(path).catch(() => undefined)))
  return found.flatMap((stats) => (stats?.isFile() ? stats.mtimeMs : []))
}
