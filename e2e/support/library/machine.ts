// SPDX-License-Identifier: Apache-2.0
// A library on this machine, with a user's home of its own.

import { execFile } from 'node:child_process'
import { cp, mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePorts, signalAll, waitFor } from '@nestri/runtime'
import { type Program, startOurs } from '@nestri/testing'
import { openBrowser } from '../browser.ts'
import { descendants, PROCESS } from '../launcher.ts'
import { GAMES, type Site, type TestGame } from './site.ts'

export interface MachineOptions {
  /** Objects, or a folder to copy. */
  games?: readonly TestGame[] | string
  env?: Readonly<Record<string, string>>
  args?: readonly string[]
  /** A command that execs the launcher. */
  prefix?: readonly string[]
  port?: number
  /** Fills the user's home before the start. */
  prepare?: (home: string) => Promise<void> | void
}

export interface MachineSite extends Site {
  /** The user's. The games are in its folder `games`. */
  home: string
  launcher: () => Program
  /** Kills the launcher and all of its processes at once. `restart` starts it again. */
  cutPower: () => Promise<void>
}

export async function writeGames(folder: string, games: readonly TestGame[]): Promise<void> {
  await mkdir(folder, { recursive: true })
  for (const game of games) await writeFile(join(folder, `${game.metadata.name}.json`), JSON.stringify(game))
}

export async function openMachineSite({
  games = GAMES,
  env,
  args = [],
  prefix,
  port,
  prepare,
}: MachineOptions = {}): Promise<MachineSite> {
  await using stack = new AsyncDisposableStack()
  const { path: home } = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-library-')))
  const folder = join(home, 'games')
  await (typeof games === 'string' ? cp(games, folder, { recursive: true }) : writeGames(folder, games))
  await prepare?.(home)
  const words = [folder, '--port', String(port ?? (await freePorts(6))), ...args]
  const start = (): Program =>
    startOurs('local/src/main.ts', { HOME: home, XDG_DATA_DIRS: home, ...env }, words, prefix)
  let launcher = start()
  const stop = async (): Promise<void> => void (await launcher.child.stop({ graceMs: 40_000 }))
  stack.defer(stop)
  const browser = stack.use(await openBrowser())
  const hostLink = await linkOf(launcher)
  const pids = (pattern: RegExp): number[] => descendants(launcher.child.pid ?? 0, pattern)
  const opened = stack.move()
  return {
    ...{ browser, home, hostLink, parts: ['relay'], launcher: () => launcher },
    countRooms: async () => pids(/^\S+node .*runner\/main/).length,
    inHome: async (handle, line) =>
      (
        await promisify(execFile)('sh', ['-c', line], { cwd: join(home, '.local/share/nestri/homes', handle) })
      ).stdout.trim(),
    kill: async () => {
      for (const pid of pids(PROCESS.relay)) process.kill(pid, 'SIGKILL')
    },
    cutPower: async () => {
      const all = [launcher.child.pid ?? 0, ...pids(/^/)]
      // Stopped first, so that none of them reacts to the end of another.
      for (const signal of ['SIGSTOP', 'SIGKILL'] as const) signalAll(all, signal)
      await launcher.child.exited
    },
    restart: async () => {
      await stop()
      await linkOf((launcher = start()))
    },
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

async function linkOf({ child, lines }: Program): Promise<string> {
  const find = (): string | undefined => {
    if (child.status !== undefined) throw new Error(`the library ended:\n${lines.join('\n')}`)
    return /\S+#invite=\S+/.exec(lines.join('\n'))?.[0]
  }
  return await waitFor(find, { what: "the host's link", deadlineMs: 90_000 })
}
