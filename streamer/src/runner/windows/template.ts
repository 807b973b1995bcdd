// SPDX-License-Identifier: Apache-2.0
// Builds the template of thin prefixes: an empty Wine prefix whose libraries are links to Wine's own.

import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { isWholeRegistry, withRegistryChanges } from '@nestri/homes/windows'
import { environmentOf, listProcesses, pause } from '@nestri/runtime'
import { wineFolders } from '../../system/wine-files.ts'
import { isProton } from './wine-command.ts'

/** Proton's name, so that a game keeps its saves under Wine and Proton, and under any account. */
export const WINDOWS_USER = 'steamuser'
/** Raise it when templates are built differently. */
const RECIPE = 1
/** umu-run first downloads Proton and its runtime. */
const BUILD_MS = 20 * 60_000
const SERVER_EXIT_MS = 60_000
const POLL_MS = 100
const SETTINGS = {
  // Wine's dialog would keep a crashed game's session alive.
  'user.reg': String.raw`[Software\\Wine\\WineDbg]
"ShowCrashDialog"=dword:00000000`,
  // It would write menu entries into the home. Games have it disabled, which Wine would report at each start.
  'system.reg': String.raw`[Software\\Microsoft\\Windows\\CurrentVersion\\RunServices]
"winemenubuilder"=-
[Software\\Wow6432Node\\Microsoft\\Windows\\CurrentVersion\\RunServices]
"winemenubuilder"=-`,
}

type Variables = Readonly<Record<string, string>>

/** The name of this Wine's template. It changes with an upgrade, and when 32-bit support is added. */
export function templateName(wine: string, env: Variables): string {
  const files = isProton(wine)
    ? [join(env['PROTONPATH'] ?? '', 'version')]
    : wineFolders(wine).map((folder) => join(folder, 'ntdll.dll'))
  // Images keep only whole seconds.
  const stamps = [wine, ...files].map((file) => {
    const stats = fs.statSync(file, { throwIfNoEntry: false })
    return [stats && fs.realpathSync(file), stats?.size, Math.floor((stats?.mtimeMs ?? 0) / 1_000)]
  })
  return hash('sha256', JSON.stringify([RECIPE, isProton(wine) && env['PROTONPATH'], stamps])).slice(0, 12)
}

/** False also if the Wine that it links to is gone. */
export function isTemplate(folder: string): boolean {
  return fs.existsSync(join(folder, 'drive_c/windows/system32/kernel32.dll'))
}

/**
 * Builds `parent/NAME` whole or not at all, and removes the rest of `parent`. One process at a time may do so.
 * @throws with Wine's last line
 */
export async function buildTemplate(parent: string, wine: string, env: Variables): Promise<void> {
  fs.mkdirSync(parent, { recursive: true })
  for (const name of fs.readdirSync(parent)) fs.rmSync(join(parent, name), { recursive: true, force: true })
  const draft = fs.mkdtempSync(join(parent, 'draft-'))
  try {
    await boot(draft, wine, env)
    linkLibraries(join(draft, 'drive_c'), wine)
    for (const [name, changes] of Object.entries(SETTINGS))
      fs.writeFileSync(
        join(draft, name),
        withRegistryChanges(fs.readFileSync(join(draft, name), 'latin1'), changes),
        'latin1',
      )
    // The game may run as another user. A power cut must not leave a template with empty files.
    spawnSync('sh', ['-c', 'chmod -R a+rX "$0"; sync -f "$0"', draft])
    fs.renameSync(draft, join(parent, templateName(wine, env)))
  } finally {
    fs.rmSync(draft, { recursive: true, force: true })
  }
}

async function boot(prefix: string, wine: string, env: Variables): Promise<void> {
  // Without a display, Wine shows no window of its own, and asks for no download.
  const { DISPLAY: _x11, WAYLAND_DISPLAY: _wayland, ...rest } = env
  const own = {
    WINEPREFIX: prefix,
    USER: WINDOWS_USER,
    WINEDLLOVERRIDES: 'winemenubuilder.exe=',
    WINEDEBUG: 'fixme-all',
  }
  const log = join(prefix, 'log')
  const output = fs.openSync(log, 'w')
  const args = isProton(wine) ? ['createprefix'] : ['wineboot', '--init']
  spawnSync(wine, args, { env: { ...rest, ...own }, stdio: ['ignore', output, output], timeout: BUILD_MS })
  fs.closeSync(output)
  // Wine's server writes the registry when it exits.
  const isRunning = (): boolean =>
    listProcesses().some(({ pid }) => environmentOf(pid)['WINEPREFIX']?.startsWith(prefix))
  for (const endMs = performance.now() + SERVER_EXIT_MS; isRunning() && performance.now() < endMs;) await pause(POLL_MS)
  const registry = join(prefix, 'system.reg')
  const text = fs.existsSync(registry) ? fs.readFileSync(registry, 'latin1') : ''
  const said = fs.readFileSync(log, 'utf8').trim().split('\n').at(-1)
  // Wine goes on if the disk is full. It writes these two last.
  const isWhole = text.includes('ProfileImagePath') && fs.existsSync(join(prefix, 'drive_c/windows/win.ini'))
  if (isRunning() || !isWhole || !isWholeRegistry(text) || !isTemplate(prefix))
    throw new Error(`${wine} could not create a prefix, which briefly needs up to 1.5 GiB: ${said}`)
  fs.rmSync(log)
}

/** Wine copies 1.4 GiB of its own files, and links a user's folders to those of the home that built the template. */
function linkLibraries(drive: string, wine: string): void {
  const originals = wineFolders(wine).flatMap((folder) => fs.readdirSync(folder).map((name) => join(folder, name)))
  const bySize = Map.groupBy(originals, (file) => fs.statSync(file, { throwIfNoEntry: false })?.size)
  const visit = (folder: string): void => {
    for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) visit(path)
      else if (entry.isFile()) linkIfSame(path, bySize.get(fs.statSync(path).size) ?? [])
      else if (fs.statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
        const isOfHome = fs.readlinkSync(path).startsWith('/')
        fs.unlinkSync(path)
        if (isOfHome) fs.mkdirSync(path)
      }
    }
  }
  visit(drive)
}

function linkIfSame(path: string, candidates: readonly string[]): void {
  const content = candidates.length === 0 ? undefined : fs.readFileSync(path)
  const original = candidates.find((file) => content?.equals(fs.readFileSync(file)))
  if (original === undefined) return
  fs.unlinkSync(path)
  fs.symlinkSync(original, path)
}
