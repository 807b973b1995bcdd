// SPDX-License-Identifier: Apache-2.0
// Lets the system's DOSBox or ScummVM run a game that brings a build for Windows. The game's settings stay its own: only
// their paths get the slashes and the case that Linux needs, and Windows accepts those too.

import { basename, dirname, join, relative, win32 } from 'node:path'
import { readSmall } from '@nestri/collections'
import type { PcEmulator, PcGame, PcLaunch } from '@nestri/collections'
import { Folder } from '@nestri/homes'
import { makeFolders, nameOf, openBelow, replaceEntry, textOf } from './merge-tree.ts'
import type { GameStart } from './shortcuts.ts'
import { pathInGame, windowsPathOf } from './windows-paths.ts'

const MAX_SETTINGS_BYTES = 256 * 1024
const SETTINGS_FILE = /\.(conf|cfg|ini)$/i
/** A list of a CD's tracks. GOG calls it .ins or .inst. */
const CUE_SHEET = /\.(cue|inst?|dat)$/i
const SCUMMVM_SAVES = 'saves'
/** Each matches the paths in a line. Those of `mount` and `imgmount` stand between the drive and the first option. */
const PATHS = {
  dosbox:
    /(?<=^\s*@?(?:img)?mount\s+\w:?(?:\s+(?:"[^"]*"|[^-\s"]\S*))*\s+)(?:"[^"]*"|[^-\s"]\S*)|(?<=^mapperfile\s*=\s*)\S.*/gi,
  scummvm: /(?<=^\s*(?:--)?\w*path\s*=\s*)\S.*/gi,
  cue: /(?<=^\s*FILE\s+)(?:"[^"]*"|\S+)/gi,
}
/** Bounds the cost of the patterns above. */
const MAX_LINE_CHARS = 500

/** Where relative paths count from. `start` counts from the game's folder. */
interface Base {
  folder: string
  start: string
}

/**
 * Whether a patch or a new installation may move this game to the system's emulator. One that has run with its own build
 * keeps that, because the two look for saves in different places.
 */
export async function mayUseEmulator(game: PcGame | undefined): Promise<boolean> {
  if (game?.launch === undefined || game.launch.emulator !== undefined) return true
  const base = { folder: game.folder, start: game.launch.startFolder }
  const named = game.launch.arguments.filter((word) => SETTINGS_FILE.test(word))
  return (await Promise.all(named.map(async (word) => await locate(word, base)))).includes(undefined)
}

/** Adapts the game's settings, and returns how it starts then. Undefined if its program is no emulator. */
export async function adaptToEmulator(
  folder: string,
  launch: PcLaunch,
): Promise<(GameStart & { emulator: PcEmulator }) | undefined> {
  const { program, startFolder } = launch
  const emulator = (['dosbox', 'scummvm'] as const).find((name) => basename(program).toLowerCase() === `${name}.exe`)
  if (emulator === undefined) return undefined
  const base = { folder, start: startFolder }
  const words: string[] = []
  const lines: string[] = []
  for (const word of launch.arguments) {
    const path = /[\\.]/.test(word) ? await locate(word, base) : undefined
    if (path !== undefined && SETTINGS_FILE.test(path)) lines.push(...(await adaptFile(path, PATHS[emulator], base)))
    words.push(path === undefined ? await adaptLine(word, PATHS[emulator], base) : pathFrom(base, path))
  }
  if (emulator === 'scummvm') words.unshift(...(await missingScummvmPaths([...words, ...lines], base)))
  // DOSBox reads this file if no argument names one.
  else await adaptFile(await locate('dosbox.conf', base), PATHS.dosbox, base)
  return { program, arguments: words, startFolder, emulator }
}

/** GOG's installer writes the game's path, so an unpacked game lacks it. Without a savepath, all games would share one. */
async function missingScummvmPaths(lines: readonly string[], base: Base): Promise<string[]> {
  const has = async (key: string): Promise<boolean> => {
    const value = new RegExp(String.raw`^\s*(?:--)?${key}\s*=\s*(.+)`, 'im').exec(lines.join('\n'))?.[1]
    return value !== undefined && (await locate(value.trim(), base)) !== undefined
  }
  const top = /^scummvm$/i.test(basename(base.start)) ? dirname(base.start) : base.start
  const options = (await has('path')) || lines.includes('-p') ? [] : [`--path=${pathFrom(base, top)}`]
  if (await has('savepath')) return options
  const saves = join(top, SCUMMVM_SAVES)
  using root = Folder.at(base.folder)
  using _made = makeFolders(root, nameOf(saves).split('/'))
  return [...options, `--savepath=${pathFrom(base, saves)}`]
}

/** Returns the file's new lines. A file that is missing, large or behind a link stays as it is. */
async function adaptFile(path: string | undefined, paths: RegExp, base: Base): Promise<string[]> {
  if (path === undefined) return []
  using root = Folder.at(base.folder)
  using parent = openBelow(root, nameOf(path).split('/').slice(0, -1))
  const name = nameOf(basename(path))
  if (parent?.stat(name)?.isFile() !== true) return []
  const before = (await readSmall(join(base.folder, path), MAX_SETTINGS_BYTES).catch(() => Buffer.of())).toString(
    'latin1',
  )
  const lines: string[] = []
  for (const line of before.split(/(\r?\n)/)) {
    // A line in a code page keeps its bytes.
    const isText = nameOf(textOf(line)) === line
    lines.push(isText ? nameOf(await adaptLine(textOf(line), paths, base)) : line)
  }
  if (lines.join('') !== before) await replaceEntry(parent, name, Buffer.from(lines.join(''), 'latin1'))
  return lines.map(textOf)
}

async function adaptLine(line: string, paths: RegExp, base: Base): Promise<string> {
  let adapted = line
  for (const { 0: written, index } of line.length > MAX_LINE_CHARS ? [] : [...line.matchAll(paths)].reverse()) {
    const path = await locate(written.trim(), base)
    if (path === undefined) continue
    if (paths === PATHS.dosbox && CUE_SHEET.test(path))
      await adaptFile(path, PATHS.cue, { ...base, start: dirname(path) })
    const quote = written.startsWith('"') ? '"' : ''
    adapted = adapted.slice(0, index) + quote + pathFrom(base, path) + quote + adapted.slice(index + written.length)
  }
  return adapted
}

/** The path in the game's folder that Windows would find, or undefined. */
async function locate(written: string, { folder, start }: Base): Promise<string | undefined> {
  return await pathInGame(win32.resolve(windowsPathOf(start), written.replaceAll('"', '')), folder)
}

function pathFrom({ start }: Base, path: string): string {
  return relative(join('/', start), join('/', path)) || '.'
}
