// SPDX-License-Identifier: Apache-2.0
// Games in the desktop's menu (freedesktop.org Desktop Entry Specification).

import { isAbsolute, join, relative } from 'node:path'
import { filesIn, readList } from '@nestri/collections'
import type { Found, Scan } from '@nestri/collections'
import { findProgram } from '@nestri/runtime'
import { readAppStream } from './appstream.ts'
import type { AppStream } from './appstream.ts'
import { flatpakApp, readCommandLine } from './command-line.ts'
import { iconFinder } from './icons.ts'
import { launcherOf } from './running.ts'

const ESCAPES: Readonly<Record<string, string>> = { s: ' ', n: '\n', t: '\t', r: '\r', '\\': '\\' }
const TOOL_CATEGORY = /(^|;)(Emulator|PackageManager|Settings|Utility|GameTool|LauncherStore)(;|$)/
/** Launchers whose only category is Game. */
const LAUNCHER =
  /(^|[/.])(itch|minigalaxy|playonlinux|bottles|cartridges|gamehub|pegasus-fe|es-de|emulationstation|retrodeck|scummvm|retroarch)$/i
/** Such games are played with a pointer or keys, which only the first seat has. */
const DESK_CATEGORY = /(^|;)(BoardGame|CardGame|LogicGame)(;|$)/
/** Doom's package also has menu entries for these engines, whose data is sold separately. */
const ENGINE_DATA: Readonly<Record<string, RegExp>> = {
  'chocolate-heretic': /\/(heretic1?|blasphem(er)?)\.wad$/i,
  'chocolate-hexen': /\/hexen\.wad$/i,
  'chocolate-strife': /\/strife1\.wad$/i,
}

export async function desktopEntries(scan: Scan): Promise<void> {
  const { env, path, home } = scan.places
  const system = env['XDG_DATA_DIRS'] || '/usr/local/share:/usr/share:/var/lib/flatpak/exports/share'
  const folders = [scan.dataHome, join(scan.dataHome, 'flatpak/exports/share'), ...system.split(':').filter(isAbsolute)]
  const iconOf = iconFinder(folders, home, path)
  const seen = new Set<string>()
  for (const folder of folders.map((one) => join(one, 'applications'))) {
    for (const file of await filesIn(folder, 2)) {
      // An entry hides those of the same name in later folders.
      const key = relative(folder, file).replaceAll('/', '-')
      if (!key.endsWith('.desktop') || seen.has(key)) continue
      seen.add(key)
      await scan.attempt(file, async () => {
        const entry = parseEntry(await readList(file))
        const game = isGame(entry, path) ? gameOf(entry) : undefined
        if (game === undefined) return
        if (!game.workingDirectory && (await lacksData(game.command, folders))) game.isExcluded = true
        const about = aboutGame(entry, await readAppStream(key, folders))
        scan.games.push({ ...game, ...about, cover: iconOf(entry.Icon ?? ''), source: 'Desktop', key })
      })
    }
  }
}

async function lacksData(command: readonly string[], dataFolders: readonly string[]): Promise<boolean> {
  const data = Object.entries(ENGINE_DATA).find(([engine]) => command.join(' ').endsWith(engine))?.[1]
  if (data === undefined || command.length > 1) return false
  const folders = dataFolders.flatMap((folder) => [join(folder, 'games/doom'), join(folder, 'doom')])
  const files = await Promise.all(folders.map(async (folder) => await filesIn(folder)))
  return !files.flat().some((file) => data.test(file))
}

type Entry = Partial<
  Record<
    'Name' | 'Comment' | 'Exec' | 'TryExec' | 'Icon' | 'Path' | 'Categories' | 'Hidden' | 'NoDisplay' | 'Terminal',
    string
  >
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

function aboutGame(
  { Name = '', Comment, Categories = '' }: Entry,
  { name, controls }: AppStream,
): Pick<Found, 'title' | 'description' | 'needsKeyboard' | 'seats'> {
  const needsKeyboard = controls.length > 0 ? !controls.includes('gamepad') : DESK_CATEGORY.test(Categories)
  // A menu may shorten "Freedoom: Phase 1". Any other name may be the host's own choice.
  return {
    title: name.includes(Name) ? name : Name,
    description: Comment,
    needsKeyboard,
    seats: needsKeyboard ? 1 : undefined,
  }
}

/** An emulator or launcher that is given no game, or a game that Steam lists. */
function isExcluded(command: readonly string[], categories: string): boolean {
  const line = readCommandLine(command)
  const app = flatpakApp(line)
  const program = app ?? line.script ?? line.programs.at(-1) ?? ''
  const hasGame = line.args
    .slice(app === undefined ? 0 : line.args.indexOf(app) + 1)
    .some((word) => !word.startsWith('-') || word.includes('/'))
  return (
    program.includes('/steamapps/common/') || (!hasGame && (TOOL_CATEGORY.test(categories) || LAUNCHER.test(program)))
  )
}

function gameOf({
  Name: title = '',
  Exec = '',
  Categories = '',
  Path,
}: Entry): Omit<Found, 'source' | 'key' | 'title'> | undefined {
  const command = wordsOf(Exec, title)
  if (title === '' || command.length === 0) throw new Error('it needs Name and Exec')
  // The launchers' own lists have these games, with better covers.
  if (launcherOf(command) !== undefined) return undefined
  const isPackage = command.some((word) => /(^|\/)flatpak$|^\/snap\//.test(word))
  return {
    command,
    isExcluded: isExcluded(command, Categories),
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
