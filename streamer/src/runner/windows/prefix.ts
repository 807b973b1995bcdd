// SPDX-License-Identifier: Apache-2.0
// A player's thin Wine prefix for one game (ADR 48). Between sessions it holds only what the game has written: its files,
// and its changes to the registry. For a session, the present template and installation are put around those.

import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import {
  addRegistryChanges,
  isWholeRegistry,
  PREFIX_USERS_FILE,
  registryChanges,
  registryKey,
  SETUP_FOLDER,
  withRegistryChanges,
} from '@nestri/homes/windows'
import { replaceFileSync } from '@nestri/runtime'
import { clearDrive, fillDrive } from './drive.ts'
import type { DriveSources } from './drive.ts'
import { GAME_LINK } from './wine-command.ts'
import type { PrefixPlaces } from './wine-command.ts'

const HIVES = ['system', 'user']
/** Games tie saves to this key's MachineGuid, and each template has another. */
const MACHINE_KEY = String.raw`Software\\Microsoft\\Cryptography`
/** What Wine and we make anew, and the drafts that a kill leaves. */
const DISPOSABLE = /^(dosdevices|wineserver|\.update-timestamp|userdef\.reg|reg\w+\.tmp|\..+\.part)$/

export interface PrefixOptions extends PrefixPlaces {
  template: string
  isInstalling: boolean
  /** Changes to user.reg for this session's desktop. They are not stored. */
  settings?: string
}

/** Makes the prefix ready for Wine. No Wine may be using it. */
export function openPrefix(options: PrefixOptions): void {
  const { prefix, gameFolder, template } = options
  closePrefix(options)
  const drive = join(prefix, 'drive_c')
  fillDrive(drive, sourcesOf(options))
  if (gameFolder !== '' && !fs.existsSync(join(drive, GAME_LINK))) fs.symlinkSync(gameFolder, join(drive, GAME_LINK))
  fs.mkdirSync(join(prefix, 'dosdevices'))
  fs.symlinkSync('../drive_c', join(prefix, 'dosdevices/c:'))
  fs.symlinkSync('/', join(prefix, 'dosdevices/z:'))
  fs.writeFileSync(join(prefix, '.update-timestamp'), 'disable\n')
  fs.writeFileSync(join(prefix, 'userdef.reg'), readText(join(template, 'userdef.reg')), 'latin1')
  for (const hive of HIVES) {
    const base = baseOf(hive, options)
    const registry = withRegistryChanges(base, readText(join(prefix, `${hive}.changes.reg`)))
    // In this order, a registry never lies beside another base than its own.
    replaceFileSync(join(prefix, `${hive}.base.gz`), gzipSync(Buffer.from(base, 'latin1'), { level: 1 }))
    replaceFileSync(join(prefix, `${hive}.reg`), Buffer.from(registry, 'latin1'))
  }
}

/** Leaves only what the game has written, also after a kill at any point. No Wine may be using the prefix. */
export function closePrefix(options: PrefixOptions): void {
  const { prefix } = options
  if (!fs.existsSync(prefix)) return
  // The links go first, which makes room on a full disk.
  clearDrive(join(prefix, 'drive_c'), sourcesOf(options))
  for (const name of fs.readdirSync(prefix).filter((one) => DISPOSABLE.test(one)))
    fs.rmSync(join(prefix, name), { recursive: true })
  for (const hive of HIVES.toReversed()) {
    const present = readText(join(prefix, `${hive}.reg`))
    if (isWholeRegistry(present)) storeChanges(hive, present, options)
    for (const name of [`${hive}.reg`, `${hive}.base.gz`]) fs.rmSync(join(prefix, name), { force: true })
  }
}

/** If a library's game has a new folder name, brings its prefix along. One that other games use too is copied. */
export function followGame(prefix: string, game: string): void {
  const parent = dirname(prefix)
  fs.mkdirSync(parent, { recursive: true })
  const gamesOf = (folder: string): string[] => readText(join(folder, PREFIX_USERS_FILE)).match(/[\w.-]+/g) ?? []
  const others = fs.existsSync(prefix) ? [] : fs.readdirSync(parent).filter((name) => !name.endsWith('.part'))
  const earlier = others.map((name) => join(parent, name)).find((folder) => gamesOf(folder).includes(game))
  if (earlier !== undefined && gamesOf(earlier).length === 1) fs.renameSync(earlier, prefix)
  else if (earlier !== undefined) {
    const draft = join(parent, `.${basename(earlier).slice(0, 60)}.part`)
    fs.rmSync(draft, { recursive: true, force: true })
    fs.cpSync(earlier, draft, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true })
    fs.renameSync(draft, prefix)
    replaceFileSync(join(earlier, PREFIX_USERS_FILE), JSON.stringify(gamesOf(earlier).filter((one) => one !== game)))
  }
  fs.mkdirSync(prefix, { recursive: true })
  if (!gamesOf(prefix).includes(game))
    replaceFileSync(join(prefix, PREFIX_USERS_FILE), JSON.stringify([...gamesOf(prefix), game]))
}

function storeChanges(hive: string, present: string, options: PrefixOptions): void {
  const file = join(options.prefix, `${hive}.changes.reg`)
  const base = storedBase(join(options.prefix, `${hive}.base.gz`)) ?? baseOf(hive, options)
  const identity = options.isInstalling ? '' : registryKey(present, MACHINE_KEY)
  const changes = addRegistryChanges(registryChanges(base, present), identity)
  if (changes !== readText(file) || !fs.existsSync(file)) replaceFileSync(file, Buffer.from(changes, 'latin1'))
}

function baseOf(hive: string, { template, gameFolder, settings = '' }: PrefixOptions): string {
  const installed = gameFolder === '' ? '' : readText(join(gameFolder, SETUP_FOLDER, `${hive}.changes.reg`))
  return withRegistryChanges(readText(join(template, `${hive}.reg`)), hive === 'user' ? settings : '', installed)
}

function storedBase(file: string): string | undefined {
  try {
    return gunzipSync(fs.readFileSync(file)).toString('latin1')
  } catch {
    // The present base is the best guess.
    return undefined
  }
}

function sourcesOf({ template, gameFolder, isInstalling }: PrefixOptions): DriveSources {
  const setup = gameFolder === '' ? undefined : join(gameFolder, SETUP_FOLDER, 'drive_c')
  return { template: join(template, 'drive_c'), setup, isInstalling }
}

/** Empty if the file is missing. Any other failure must not count as an empty registry. */
function readText(file: string): string {
  try {
    return fs.readFileSync(file, 'latin1')
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return ''
    throw error
  }
}
