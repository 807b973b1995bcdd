// SPDX-License-Identifier: Apache-2.0
// Finds out from an installer's shortcuts (.lnk, [MS-SHLLINK]) how its game is started.

import { basename, dirname, join } from 'node:path'
import { readSmall } from '@nestri/collections'
import { SETUP_FOLDER } from '@nestri/homes'
import { find } from '../../sandbox/find.ts'
import { pathInGame } from './windows-paths.ts'

const HEADER_BYTES = 0x4c
const [HAS_ID_LIST, HAS_LINK_INFO, IS_UNICODE] = [0x01, 0x02, 0x80]
/** The flags of name, relative path, working folder and arguments, in the order of these strings. */
const STRING_FLAGS = [0x04, 0x08, 0x10, 0x20]
/** A LinkInfo header of this size also has offsets of Unicode paths. */
const UNICODE_INFO_BYTES = 0x24
const MAX_SHORTCUT_BYTES = 64 * 1024
const MAX_SHORTCUTS = 200
const NO_GAME = /unins|setup|config|settings|readme|manual|updat|crash|editor|server|regist/i

export interface Shortcut {
  /** Paths of Windows. */
  target: string
  workingFolder: string
  arguments: string
}

/** Paths are relative to the game's folder. */
export interface GameStart {
  program: string
  arguments?: string[]
  startFolder?: string
}

/** Undefined if the content is no shortcut to a local file. */
export function readShortcut(content: Buffer): Shortcut | undefined {
  try {
    const flags = content.readUInt32LE(0x14)
    if (content.readUInt32LE(0) !== HEADER_BYTES || !(flags & HAS_LINK_INFO)) return undefined
    let at = HEADER_BYTES + (flags & HAS_ID_LIST ? 2 + content.readUInt16LE(HEADER_BYTES) : 0)
    const info = content.subarray(at, (at += content.readUInt32LE(at)))
    const [, , workingFolder = '', args = ''] = STRING_FLAGS.map((flag) => {
      if (!(flags & flag)) return ''
      const bytes = content.readUInt16LE(at) * (flags & IS_UNICODE ? 2 : 1)
      return decode(content.subarray(at + 2, (at += 2 + bytes)), (flags & IS_UNICODE) !== 0)
    })
    const isWide = info.readUInt32LE(4) >= UNICODE_INFO_BYTES
    const offsets = (isWide ? [0x1c, 0x20] : [0x10, 0x18]).map((field) => info.readUInt32LE(field))
    const target = offsets.map((offset) => (offset === 0 ? '' : decode(info.subarray(offset), isWide))).join('')
    return { target, workingFolder, arguments: args }
  } catch {
    // An offset leads beyond the end.
    return undefined
  }
}

/** Splits a command line as Windows programs do. */
export function windowsWords(line: string): string[] {
  const words = line.match(/(?:\\\\|\\"|"(?:\\\\|\\"|[^"])*"?|[^\s"])+/g) ?? []
  return words.map((word) =>
    word.replaceAll(/(\\*)"/g, (_, { length }: string) => '\\'.repeat(length >> 1) + (length % 2 === 1 ? '"' : '')),
  )
}

/** Undefined unless the shortcuts agree on a program of this game. Those on the desktop count first. */
export async function startOfShortcuts(gameFolder: string): Promise<GameStart | undefined> {
  const drive = join(gameFolder, SETUP_FOLDER, 'drive_c')
  const files = await find([drive, '-type', 'f', '-iname', '*.lnk', '-printf', String.raw`%P\0`])
  for (const place of [/(^|\/)Desktop\//i, /\/Start Menu\//i]) {
    const starts: GameStart[] = []
    for (const file of files.filter((one) => place.test(one)).slice(0, MAX_SHORTCUTS)) {
      const shortcut = readShortcut(await readSmall(join(drive, file), MAX_SHORTCUT_BYTES).catch(() => Buffer.of()))
      const start = shortcut && (await startOf(shortcut, gameFolder))
      if (start !== undefined && !(NO_GAME.test(basename(start.program)) || /uninstall/i.test(file))) starts.push(start)
    }
    // Further shortcuts to a program usually add an option, such as a safe mode.
    starts.sort((a, b) => (a.arguments?.length ?? 0) - (b.arguments?.length ?? 0))
    if (starts.length > 0) return starts.every(({ program }) => program === starts[0]?.program) ? starts[0] : undefined
  }
  return undefined
}

async function startOf(shortcut: Shortcut, gameFolder: string): Promise<GameStart | undefined> {
  const program = await pathInGame(shortcut.target, gameFolder)
  if (program === undefined || !/\.(exe|bat|cmd)$/i.test(program)) return undefined
  const startFolder = await pathInGame(shortcut.workingFolder, gameFolder)
  const words = windowsWords(shortcut.arguments)
  return {
    program,
    ...(words.length > 0 && { arguments: words }),
    ...(startFolder !== undefined && startFolder !== dirname(program) && { startFolder }),
  }
}

function decode(bytes: Buffer, isWide: boolean): string {
  return new TextDecoder(isWide ? 'utf-16le' : 'windows-1252').decode(bytes).split('\0')[0] ?? ''
}
