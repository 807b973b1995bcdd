// SPDX-License-Identifier: Apache-2.0
// Turns a program that the host has added into a game, and decides what its sandbox sees.

import { existsSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Found } from '@nestri/collections'
import { sessionSpec } from '@nestri/room'
import { isWithin } from '@nestri/runtime'
import { realOrSame } from '../../sandbox/paths.ts'
import type { Places } from '../../sandbox/places.ts'
import { objection, sharesOf } from '../../sandbox/shares.ts'
import type { Share } from '../../sandbox/shares.ts'
import { gameOf } from './found-game.ts'
import type { ProgramRecord } from './found-records.ts'

export const ADDED_SOURCE = 'Added'

/** A program in such a folder has its data further up. */
const BINARY_FOLDER = /^(bin(32|64|aries)?|x64|x86(_64)?|amd64|(win|linux)(32|64))$/i
const WORD = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g

export interface ProgramPlaces extends Places {
  /** The real paths of the library's folder, and then of the added ones. */
  gameFolders: string[]
  hasSandbox: boolean
}

/** Why a program must not be started from this real path, or undefined. */
export function placeProblem(path: string, places: ProgramPlaces): string | undefined {
  if (!places.hasSandbox) return 'an added game needs the sandbox, which does not work on this machine'
  if (!places.gameFolders.some((folder) => isWithin(folder, path)))
    return `${path} is not in a folder of games; move it to ${places.gameFolders[0]}, or add its folder under Folders`
  if (!existsSync(path)) return `${path} does not exist`
  // An update's archive could bring a link to any folder of the host's.
  if (realOrSame(path) !== path) return `${path} leads through a link now; choose the program again under Edit`
  const reason = objection(path, places)
  return reason && `${path} cannot be used: ${reason}`
}

/** Checks the disk as it is now. The game has a `problem` unless it can run in a sandbox with only its own files. */
export function programGame(record: ProgramRecord, places: ProgramPlaces): Found {
  const { key, path, kind } = record
  const folder = folderOf(record, places)
  const start = kind === 'windows' ? ['wine', path] : [path]
  const bare: Found = {
    source: ADDED_SOURCE,
    key,
    title: titleOf(path, folder),
    command: folder === undefined || folder === dirname(path) ? start : ['env', '-C', dirname(path), ...start],
    workingDirectory: folder,
    folders: folder === undefined ? [path] : [],
  }
  // Backslashes stay, for the paths of Windows.
  const words = (record.arguments.match(WORD) ?? []).map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'))
  const found = { ...bare, command: [...bare.command, ...words] }
  const shares = (one: Found): Share[] => sharesOf(sessionSpec(gameOf(one).spec), places, false)
  const problem =
    placeProblem(path, places) ??
    (record.arguments.replaceAll(WORD, '').trim() === '' ? undefined : 'the arguments have an unclosed quote') ??
    // A program that is named like an interpreter would get the folder of any script.
    (isDeepStrictEqual(shares(bare), shares(found)) ? undefined : "the arguments name a file outside the game's folder")
  return problem === undefined ? found : { ...bare, problem }
}

/** Undefined if the game gets only its program, because other games or the host's own files lie beside it. */
function folderOf({ path, kind }: ProgramRecord, { gameFolders, personal }: ProgramPlaces): string | undefined {
  const isCommon = (folder: string): boolean => folder === gameFolders[0] || personal.includes(folder)
  const mayGet = (folder: string): boolean => !isCommon(folder) && gameFolders.some((one) => isWithin(one, folder))
  let folder = dirname(path)
  if (!mayGet(folder) || (kind === 'app-image' && gameFolders.includes(folder))) return undefined
  const unpackedPackage = /^(.+)\/usr\/(bin|games)$/.exec(folder)?.[1]
  if (unpackedPackage !== undefined && mayGet(unpackedPackage)) return unpackedPackage
  while (BINARY_FOLDER.test(basename(folder)) && mayGet(dirname(folder))) folder = dirname(folder)
  return folder
}

/** Programs in folders are often called `start.sh` or `game.exe`. */
function titleOf(path: string, folder: string | undefined): string {
  const name = basename(folder === undefined || /\.appimage$/i.test(path) ? path : folder)
  return name
    .replace(/(?<=.)([-_. ](linux\d*|win(dows|32|64)|x86(_64)?|x64|amd64|appimage|exe|sh))+$/i, '')
    .replaceAll('_', ' ')
}
