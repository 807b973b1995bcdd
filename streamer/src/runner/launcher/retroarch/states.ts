// SPDX-License-Identifier: Apache-2.0
// Lets a library's emulated game continue where it ended. RetroArch's automatic state also holds the cartridge's memory, so
// it is set aside whenever the battery save is the newer one.

import { lutimesSync } from 'node:fs'
import { basename, dirname, join, parse } from 'node:path'
import { UPLOADS_FOLDER } from '@nestri/homes'
import type { SavesSession } from '@nestri/homes'
import type { GameResume } from '@nestri/protocol'
import { isRomSave, MAX_ROM_SAVE_BYTES } from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import { orNothing } from '../../../system/or-nothing.ts'
import { UntrustedFolder } from '../../home/untrusted-folder.ts'
import { RetroArchConfig } from './config-file.ts'
import { supportsStates } from './core-info.ts'
import { saveSuffixes } from './cores.ts'
import { filesBelow, readCommand } from './roms.ts'
import type { Rom } from './roms.ts'

const STATE_SUFFIX = '.state.auto'
const SORT_BY_CORE = 'sort_savefiles_enable'
/** At a clean exit, RetroArch writes the battery save just after the state. A new run takes longer to change it. */
const SAME_EXIT_MS = 5_000
/** How a state begins that was written while its game ran on (native/preload/states). */
const CHECKPOINT_HEAD = 'RASTATE\x01NSTR'
/** What follows the ROM's name in a battery save or memory card. A clock's `.rtc` holds no progress. */
const SAVE_SUFFIX = /(\.(srm|sav|dsv|eep|fla|sra|mpk|brm|bkr|nv)|([._]\d)?\.mc[dr]|\.[A-D]\d\.bin)$/i
/** It also marks a home whose automatic states are ours, unless it says `isOutsideLibrary`. */
const RECORD_FILE = 'nestri-states.json'

const recordSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    /** The last session that started afresh. If its runner restarts, it continues. */
    freshRoom: v.optional(v.string()),
    isOutsideLibrary: v.optional(v.boolean()),
    /** The player's setting, while it is switched off for one ROM. */
    sortByCore: v.optional(v.picklist(['true', 'false', ''])),
  }),
)
type StatesRecord = v.InferOutput<typeof recordSchema>

export interface StartedRom extends Rom {
  core: string
  /** Its battery save lies above the cores' folders, whatever those hold. */
  isUnsorted?: boolean | undefined
}

/** Switches automatic states on, puts an uploaded save in place, and honours a wish to start afresh. */
export function prepareStates(
  config: RetroArchConfig,
  rom: StartedRom | undefined,
  session: SavesSession | undefined,
): void {
  const file = join(config.folder, RECORD_FILE)
  const before = config.filesAt(file).read(file)?.toString()
  if (before === undefined && session === undefined && !rom?.isUnsorted) return
  if (savesBesideRom(config)) return
  const record = parseRecord(before)
  if (record.sortByCore !== undefined) config.set({ [SORT_BY_CORE]: record.sortByCore })
  if (session !== undefined) beginSession(config, rom, session, record)
  const isUnsorted = rom !== undefined && needsUnsortedSave(config, rom)
  const text = JSON.stringify({ ...record, sortByCore: isUnsorted ? (config.get(SORT_BY_CORE) ?? '') : undefined })
  if (text !== before) config.filesAt(file).write(file, text)
  if (isUnsorted) config.set({ [SORT_BY_CORE]: 'false' })
  if (!record.isOutsideLibrary) enableStates(config, rom, session)
}

/**
 * Whether `prepareStates` has switched automatic states on for this command, and its core has states.
 * @throws {Error} if the settings cannot be read
 */
export function hasAutomaticStates(env: Readonly<Record<string, string>>, command: readonly string[]): boolean {
  const config = new RetroArchConfig(env)
  const { core, choosesSaves } = readCommand(command)
  return isLibraryHome(config) && !savesBesideRom(config) && !choosesSaves && supportsStates(core, config)
}

function isLibraryHome(config: RetroArchConfig): boolean {
  const record = config.filesAt(config.folder).read(join(config.folder, RECORD_FILE))
  return parseRecord(record?.toString()).isOutsideLibrary !== true
}

/** Beside the ROM, we could not tell which of save and state is the newer one. */
function savesBesideRom(config: RetroArchConfig): boolean {
  return ['savefiles', 'savestates'].some((kind) => config.get(`${kind}_in_content_dir`) === 'true')
}

function beginSession(
  config: RetroArchConfig,
  rom: StartedRom | undefined,
  session: SavesSession,
  record: StatesRecord,
): void {
  record.isOutsideLibrary = undefined
  if (rom === undefined) return
  installUpload(config, rom, session.game)
  if (!session.fresh || record.freshRoom === session.room) return
  setStatesAside(config, rom)
  record.freshRoom = session.room
}

function parseRecord(text: string | undefined): StatesRecord {
  if (text === undefined) return { isOutsideLibrary: true }
  const parsed = v.safeParse(recordSchema, text)
  return parsed.success ? parsed.output : {}
}

function enableStates(config: RetroArchConfig, rom: Rom | undefined, session: SavesSession | undefined): void {
  const isFreshMenu = session?.fresh === true && rom === undefined
  config.set({
    savestate_auto_save: 'true',
    savestate_auto_load: String(!isFreshMenu),
    // Polling for commands is what lets a checkpoint be written while the menu is open.
    stdin_cmd_enable: 'true',
  })
}

/** Only a running core tells the name of its folder, so a first save that was uploaded lies above it. */
function needsUnsortedSave(config: RetroArchConfig, rom: StartedRom): boolean {
  if (config.get(SORT_BY_CORE) === 'false') return false
  const saves = batterySaves(config, rom)
  const folder = join(savesFolder(config), rom.folder)
  return rom.isUnsorted === true || (saves.length > 0 && saves.every((save) => dirname(save) === folder))
}

/** The upload is removed last, so the next start repeats an interrupted one. */
function installUpload(config: RetroArchConfig, rom: StartedRom, game: string): void {
  const home = new UntrustedFolder(config.home)
  const upload = join(config.home, UPLOADS_FOLDER, game)
  const bytes = home.read(upload, MAX_ROM_SAVE_BYTES)
  if (bytes === undefined) return
  setStatesAside(config, rom)
  const existing = batterySaves(config, rom)
  const first = saveSuffixes(rom.core, rom.path).map((suffix) =>
    join(savesFolder(config), rom.folder, rom.stem + suffix),
  )
  const used = existing.filter((save) => !rom.isUnsorted || dirname(save) === join(savesFolder(config), rom.folder))
  for (const save of used.length > 0 ? used : first) config.filesAt(save).write(save, bytes)
  home.remove(upload)
}

/**
 * Sets aside each automatic state that is older than its ROM's battery save, as after a crash. Never throws.
 * @returns from when `rom` continues, if its last session did not end cleanly
 */
export function dropStaleStates(
  env: Readonly<Record<string, string>>,
  warn: (message: string) => void,
  rom?: Rom,
): GameResume | undefined {
  try {
    const config = new RetroArchConfig(env)
    if (!isLibraryHome(config)) return undefined
    const [saves, states] = [savesFolder(config), statesFolder(config)]
    const keyOf = (file: string, stem: string): string => join(dirname(file).split('/')[0] ?? '', stem)
    const allSaves = filesBelow(config.filesAt(saves), saves).filter((save) => SAVE_SUFFIX.test(save))
    const byRom = Map.groupBy(allSaves, (save) => keyOf(save, basename(save).replace(SAVE_SUFFIX, '')))
    let resume: GameResume | undefined
    const allStates = filesBelow(config.filesAt(states), states).filter((file) => file.endsWith(STATE_SUFFIX))
    for (const state of allStates) {
      const key = keyOf(state, basename(state, STATE_SUFFIX))
      const ofRom = (byRom.get(key) ?? []).map((save) => join(saves, save))
      const found = dropIfStale(config, join(states, state), ofRom)
      if (rom !== undefined && key === join(rom.folder, rom.stem)) resume ??= found
    }
    redateFuture(config, [...allSaves.map((save) => join(saves, save)), ...allStates.map((one) => join(states, one))])
    return resume
  } catch (error) {
    warn(`RetroArch may continue from an outdated state: ${messageOf(error)}`)
    return undefined
  }
}

/** A file of a clock that was ahead would count as newer than all that the coming session writes. */
function redateFuture(config: RetroArchConfig, files: readonly string[]): void {
  const now = new Date()
  for (const file of files) if (modifiedMs(config, file) > now.getTime()) orNothing(() => lutimesSync(file, now, now))
}

function dropIfStale(config: RetroArchConfig, state: string, saves: readonly string[]): GameResume | undefined {
  const isCheckpoint = String(config.filesAt(state).head(state, CHECKPOINT_HEAD.length)?.bytes) === CHECKPOINT_HEAD
  const stateMs = modifiedMs(config, state)
  const saveMs = saves.reduce((latest, save) => Math.max(latest, modifiedMs(config, save)), 0)
  // A battery save that a checkpoint includes has exactly its time.
  if (saveMs <= stateMs + (isCheckpoint ? 0 : SAME_EXIT_MS))
    return isCheckpoint ? { cause: 'checkpoint', savedAtUnixMs: Math.round(stateMs) } : undefined
  setAside(config, state)
  return { cause: 'newer-save', savedAtUnixMs: Math.round(saveMs) }
}

/**
 * Makes the ROM boot at its next start, and returns whether it had a state.
 * @param untilMs spares the states that were written after this time
 */
export function setStatesAside(config: RetroArchConfig, { folder, stem }: Rom, untilMs = Infinity): boolean {
  const states = filesIn(config, join(statesFolder(config), folder)).filter(
    (file) => basename(file) === stem + STATE_SUFFIX && modifiedMs(config, file) <= untilMs,
  )
  for (const state of states) setAside(config, state)
  return states.length > 0
}

function modifiedMs(config: RetroArchConfig, file: string): number {
  return config.filesAt(file).modifiedMs(file) ?? 0
}

function setAside(config: RetroArchConfig, state: string): void {
  config.filesAt(state).rename(state, `${basename(state, STATE_SUFFIX)}.state.old`)
}

function batterySaves(config: RetroArchConfig, { folder, stem }: Rom): string[] {
  return filesIn(config, join(savesFolder(config), folder)).filter(
    (file) => isRomSave(file) && parse(file).name === stem,
  )
}

function filesIn(config: RetroArchConfig, folder: string): string[] {
  return filesBelow(config.filesAt(folder), folder).map((file) => join(folder, file))
}

function savesFolder(config: RetroArchConfig): string {
  return config.pathOf('savefile_directory', 'saves')
}

/** Where RetroArch keeps all states. */
export function statesFolder(config: RetroArchConfig): string {
  return config.pathOf('savestate_directory', 'states')
}
