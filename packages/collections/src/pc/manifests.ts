// SPDX-License-Identifier: Apache-2.0
// Reads what a game's folder says about itself: `nestri-game.json`, and the files of GOG and itch.io.

import { posix } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { findLanguage } from '@nestri/protocol/library'
import * as v from 'valibot'
import { readList, readSmall } from '../read/files.ts'
import type { GameFolder } from './game-folder.ts'

export const GAME_FILE = 'nestri-game.json'
/** The system's programs that can take the place of a game's own build for Windows. */
export const EMULATORS = ['dosbox', 'scummvm'] as const
export type PcEmulator = (typeof EMULATORS)[number]

const MAX_MANIFEST_BYTES = 256 * 1024
/** A receipt lists every file of its game. */
const MAX_RECEIPT_BYTES = 16 * 2 ** 20
/** Each DLC has one. */
const MAX_GOG_FILES = 128
const TOML_STRING = /"(?:[^"\\\n]|\\.)*"|'[^'\n]*'/g
/** A comment, a table's header, or a key with a string or a list. */
const TOML_ITEM =
  /#.*|^[ \t]*\[.*|^[ \t]*(\w+)[ \t]*=[ \t]*("(?:[^"\\\n]|\\.)*"|'[^'\n]*'|\[(?:"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|[\s,])*\])/gm

/** A way to start a game. Paths are as they were written, and count from the manifest's folder. */
export interface Launch {
  program?: string | undefined
  arguments?: string[] | undefined
  startFolder?: string | undefined
}

/** What `nestri-game.json` says. */
export interface GameFile extends Launch {
  title?: string | undefined
  language?: string | undefined
  /** Runs instead of `program`, with the same arguments. */
  emulator?: PcEmulator | undefined
  /** As `spec.collect` of a NestriGame. */
  collect?: string[] | undefined
  /** The fields that have an unknown name or value. */
  ignoredFields?: string[]
}

export interface Manifest {
  title?: string | undefined
  /** The first one whose program exists counts. */
  launches: Launch[]
  /** An `.ico` or `.png`. */
  icon?: string
}

const text = v.optional(v.string('must be a text'))
/** The rules of `spec.collect` in crds/nestrigame.yaml. */
export const collectPaths: v.GenericSchema<string[]> = v.pipe(
  v.array(
    v.pipe(
      v.string('must be a text'),
      v.maxLength(200, 'must have at most 200 characters'),
      v.excludes('\\', 'must be written with /, also for a Windows game'),
      v.regex(/^(~\/|c:\/|[^/~%$](?!:))/i, "must begin in the game's folder, with ~/ in its home, or with C:/"),
      v.check((path) => !path.split('/').includes('..'), 'must not have .. in it'),
    ),
    'must be a list of paths',
  ),
  v.maxLength(16, 'must have at most 16 paths'),
)
const gameFile = v.object(
  {
    title: text,
    program: text,
    arguments: v.optional(v.array(v.string('must be a text'), 'must be a list of texts')),
    startFolder: text,
    collect: v.optional(collectPaths),
    // Release 0.3.0 accepted any value in these fields.
    language: v.fallback(text, undefined),
    emulator: v.fallback(v.optional(v.picklist(EMULATORS)), undefined),
  },
  'must be an object',
)
const gogId = v.optional(v.pipe(v.union([v.string(), v.number()]), v.transform(String)))
const gogTask = v.object({
  isPrimary: v.optional(v.boolean()),
  category: text,
  path: text,
  arguments: text,
  workingDir: text,
})
const gogInfo = v.object({ gameId: gogId, rootGameId: gogId, name: text, playTasks: v.optional(v.array(gogTask), []) })
const itchReceipt = v.object({ game: v.object({ title: v.string() }) })

/**
 * Empty if there is no such file.
 * @throws if it is broken
 */
export async function readGameFile(folder: GameFolder): Promise<GameFile> {
  const path = await folder.find(GAME_FILE, 'files')
  if (path === undefined) return {}
  const written: unknown = JSON.parse(await readList(await folder.use(path), MAX_MANIFEST_BYTES))
  const { success, output, issues } = v.safeParse(gameFile, written)
  if (!success) throw new Error(`${v.getDotPath(issues[0]) ?? 'it'} ${issues[0].message}`)
  const used = new Map(Object.entries({ ...output, language: findLanguage(output.language) }))
  return { ...output, ignoredFields: Object.keys(written as object).filter((name) => used.get(name) === undefined) }
}

/** What the stores have left in one folder. A broken file counts as missing, since the program may still be found. */
export async function readManifests(folder: GameFolder, at: string): Promise<Manifest[]> {
  const manifests: Manifest[] = []
  for (const read of [readGogLinux, readGogWindows, readItch]) manifests.push(...(await read(folder, at)))
  return manifests
}

/** Splits a command line of Windows, in which only double quotes group words, and backslashes belong to paths. */
function windowsWords(line: string): string[] {
  return (line.match(/(?:"[^"]*"?|[^\s"])+/g) ?? []).map((word) => word.replaceAll('"', ''))
}

async function textOf(folder: GameFolder, at: string, name: string): Promise<string | undefined> {
  const path = await folder.find(name, 'files', at)
  return path && (await readList(await folder.use(path), MAX_MANIFEST_BYTES).catch(() => undefined))
}

function parsed<T>(schema: v.GenericSchema<unknown, T>, json: () => string | undefined): T | undefined {
  try {
    return v.parse(schema, JSON.parse(json() ?? ''))
  } catch {
    return undefined
  }
}

async function readGogLinux(folder: GameFolder, at: string): Promise<Manifest[]> {
  if ((await folder.find('start.sh', 'files', at)) === undefined) return []
  const title = (await textOf(folder, at, 'gameinfo'))?.split('\n')[0]
  return [{ title, launches: [{ program: 'start.sh' }], icon: 'support/icon.png' }]
}

async function readGogWindows(folder: GameFolder, at: string): Promise<Manifest[]> {
  const names = (await folder.list(at)).files.filter((name) => /^goggame-\d+\.info$/i.test(name))
  const games: Manifest[] = []
  for (const name of names.slice(0, MAX_GOG_FILES)) {
    const json = await textOf(folder, at, name)
    const info = parsed(gogInfo, () => json)
    if (info === undefined || (info.rootGameId ?? info.gameId) !== info.gameId) continue
    const tasks = [
      ...info.playTasks.filter(({ isPrimary }) => isPrimary),
      ...info.playTasks.filter(({ category }) => category === 'game'),
    ]
    const launches = tasks.map((task) => ({
      program: task.path,
      arguments: windowsWords(task.arguments ?? ''),
      startFolder: task.workingDir || undefined,
    }))
    games.push({ title: info.name, launches, icon: `${posix.parse(name).name}.ico` })
  }
  // The files of old DLCs name no root game, and have no tasks.
  return games.sort((a, b) => Number(a.launches.length === 0) - Number(b.launches.length === 0))
}

async function readItch(folder: GameFolder, at: string): Promise<Manifest[]> {
  const actions = itchActions((await textOf(folder, at, '.itch.toml')) ?? '').filter(
    (action) => action.get('platform')?.[0] !== 'osx',
  )
  const play = actions.filter((action) => action.get('name')?.[0] === 'play')
  const launches = ['', '.exe'].flatMap((extension) =>
    (play.length > 0 ? play : actions.slice(0, 1)).map((action) => ({
      program: action.get('path')?.[0]?.replace('{{EXT}}', extension),
      arguments: action.get('args'),
    })),
  )
  const path = await folder.find('.itch/receipt.json.gz', 'files', at)
  const packed = path && (await readSmall(await folder.use(path), MAX_RECEIPT_BYTES).catch(() => undefined))
  const receipt = parsed(itchReceipt, () => gunzipSync(packed ?? '', { maxOutputLength: MAX_RECEIPT_BYTES }).toString())
  return launches.length > 0 || receipt !== undefined ? [{ title: receipt?.game.title, launches }] : []
}

/** The `[[actions]]` of a manifest, as far as their values are strings or lists of strings. */
function itchActions(toml: string): Map<string, string[]>[] {
  const actions: Map<string, string[]>[] = []
  let action: Map<string, string[]> | undefined
  for (const [item, key, value = ''] of toml.matchAll(TOML_ITEM))
    if (key !== undefined) action?.set(key, (value.match(TOML_STRING) ?? []).map(tomlString))
    else if (/^\s*\[\[\s*actions\s*\]\]/.test(item)) actions.push((action = new Map<string, string[]>()))
    else if (!item.startsWith('#')) action = undefined
  return actions
}

function tomlString(quoted: string): string {
  return (quoted.startsWith('"') ? parsed(v.string(), () => quoted) : undefined) ?? quoted.slice(1, -1)
}
