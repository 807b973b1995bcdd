// SPDX-License-Identifier: Apache-2.0
// Games in the desktop's menu (freedesktop.org Desktop Entry Specification).

import { isAbsolute, join, relative } from 'node:path'
import { findProgram } from '@nestri/runtime'
import { filesIn, firstExisting, readUtf8 } from './files.ts'
import { launcherOf } from './running.ts'
import type { Found, Scan } from './scan.ts'

const ESCAPES: Readonly<Record<string, string>> = { s: ' ', n: '\n', t: '\t', r: '\r', '\\': '\\' }
const ICON_SIZES = [512, 256, 192, 128, 96, 64, 48]

export async function desktopEntries(scan: Scan): Promise<void> {
  const { env, path } = scan.places
  const system = env['XDG_DATA_DIRS'] || '/usr/local/share:/usr/share:/var/lib/flatpak/exports/share'
  const folders = [scan.dataHome, join(scan.dataHome, 'flatpak/exports/share'), ...system.split(':').filter(isAbsolute)]
  const seen = new Set<string>()
  for (const folder of folders.map((one) => join(one, 'applications'))) {
    for (const file of await filesIn(folder, 2)) {
      // An entry hides those of the same name in later folders.
      const key = relative(folder, file).replaceAll('/', '-')
      if (!key.endsWith('.desktop') || seen.has(key)) continue
      seen.add(key)
      await scan.attempt(file, async () => {
        const entry = parseEntry(await readUtf8(file))
        const game = isGame(entry, path) ? gameOf(entry, folders) : undefined
        if (game !== undefined) scan.games.push({ ...game, source: 'Desktop', key })
      })
    }
  }
}

type Entry = Partial<
  Record<'Name' | 'Exec' | 'TryExec' | 'Icon' | 'Path' | 'Categories' | 'Hidden' | 'NoDisplay' | 'Terminal', string>
>

function parseEntry(text: string): Entry {
  const group = text.split(/^\s*(?=\[)/m).find((one) => one.startsWith('[Desktop Entry]'))
  if (group === undefined) throw new Error('it has no [Desktop Entry]')
  const lines = [...group.matchAll(/^[ \t]*(\w+)[ \t]*=(.*)$/gm)]
  return Object.fromEntries(
    lines.map(([, key = '', value = '']) => [
      key,
      value.trim().replaceAll(/\\(.)/g, (all, one: string) => ESCAPES[one] ?? all),
    ]),
  )
}

function isGame({ Categories = '', Hidden, NoDisplay, Terminal, TryExec }: Entry, path: string): boolean {
  const isShown =
    ![Hidden, NoDisplay, Terminal].includes('true') && (!TryExec || findProgram(TryExec, path) !== undefined)
  return isShown && Categories.split(';').includes('Game')
}

function gameOf(
  { Name: title = '', Exec = '', Icon = '', Path }: Entry,
  folders: string[],
): Omit<Found, 'source' | 'key'> | undefined {
  const command = wordsOf(Exec, title)
  if (title === '' || command.length === 0) throw new Error('it needs Name and Exec')
  // The launchers' own lists have these games, with better covers.
  if (launcherOf(command) !== undefined) return undefined
  const name = `${Icon.replace(/\.png$/, '')}.png`
  const themed = [...ICON_SIZES.map((size) => `icons/hicolor/${size}x${size}/apps`), 'pixmaps']
  const icons = isAbsolute(Icon)
    ? [Icon]
    : themed.flatMap((below) => folders.map((folder) => join(folder, below, name)))
  const isPackage = command.some((word) => /(^|\/)flatpak$|^\/snap\//.test(word))
  return {
    title,
    command,
    cover: firstExisting(icons),
    workingDirectory: Path,
    launcher: isPackage ? 'package' : undefined,
  }
}

/** Without a shell. Single quotes are not in the specification, but desktops accept them. */
function wordsOf(exec: string, title: string): string[] {
  const WORD = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\])+/g
  if (exec.replaceAll(WORD, '').trim() !== '') throw new Error('Exec has an unclosed quote')
  return (exec.match(WORD) ?? [])
    .filter((word) => !/^("?%[^c%]"?|@@u?)$/.test(word))
    .map((word) =>
      word
        .replaceAll(
          /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g,
          (_, double?: string, single?: string, escaped?: string) =>
            double?.replaceAll(/\\(["`$\\])/g, '$1') ?? single ?? escaped ?? '',
        )
        .replaceAll(/%([a-zA-Z%])/g, (_, code: string) => (code === '%' ? '%' : code === 'c' ? title : '')),
    )
}
