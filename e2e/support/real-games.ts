// SPDX-License-Identifier: Apache-2.0
// Small games for Debian's own Godot, Wine and LÖVE (games/), which save when their window is closed.

import { execFile } from 'node:child_process'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ROOT } from './config.ts'

const execute = promisify(execFile)
const INSTALL_MS = 20 * 60_000
const WINDOWS_COMPILER = 'gcc-mingw-w64-x86-64-win32'

export interface RealGame {
  /** A name for its room. */
  name: string
  what: string
  command: string[]
  /** The file in its home that says that it runs. */
  playing: string
  /** Files in its home, and what they hold after a complete save. */
  saved: Record<string, RegExp>
}

/** The games, as `copyGames` has put them into `folder`. */
export function realGames(folder: string): RealGame[] {
  return [
    {
      name: 'godot',
      what: 'a Godot game',
      command: ['godot3-runner', '--path', join(folder, 'godot')],
      playing: 'playing.txt',
      saved: { 'saved.txt': /^saved$/m },
    },
    {
      name: 'wine',
      what: 'a Wine program',
      command: ['wine', join(folder, 'game.exe'), 'room'],
      playing: '.wine/drive_c/room-playing.txt',
      saved: { '.wine/drive_c/room-saved.txt': /^saved$/m, '.wine/user.reg': /^@="level 9"$/m },
    },
    {
      name: 'love',
      what: 'a game that needs 5 s to save',
      command: ['love', join(folder, 'love')],
      playing: 'playing.txt',
      saved: { 'saved.txt': /^(part \d of 5\n){4}part 5 of 5$/m },
    },
  ]
}

/** Copies the games to `folder`, and compiles those for Windows. */
export async function copyGames(folder: string): Promise<void> {
  await installPackages([WINDOWS_COMPILER])
  await cp(`${ROOT}e2e/support/games`, folder, { recursive: true })
  for (const args of ['windows.c -o game.exe', 'xinput.c -o xinput.exe -lxinput9_1_0']) {
    await execute('x86_64-w64-mingw32-gcc', ['-mwindows', ...args.split(' ')], { cwd: folder })
  }
}

/** Installs Debian packages that are missing. Needs root. */
export async function installPackages(names: readonly string[]): Promise<void> {
  const { stdout } = await execute('dpkg-query', ['-W', '-f=${db:Status-Status} ', ...names]).catch(() => ({
    stdout: '',
  }))
  if (stdout === 'installed '.repeat(names.length)) return
  const options = { timeout: INSTALL_MS, env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } }
  const flags = ['-o', 'DPkg::Lock::Timeout=600', '--yes', '--no-remove', '--no-install-recommends']
  await execute('apt-get', ['update'], options)
  await execute('apt-get', ['install', ...flags, ...names], options)
}
