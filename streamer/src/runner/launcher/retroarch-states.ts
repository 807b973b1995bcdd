// SPDX-License-Identifier: Apache-2.0
// Lets a library's emulated game continue where it ended. RetroArch's automatic state also holds the cartridge's memory, so
// it is set aside whenever the battery save is the newer one.

import { basename, dirname, join, parse } from 'node:path'
import { UPLOADS_FOLDER } from '@nestri/homes'
import type { SavesSession } from '@nestri/homes'
import { isRomSave, MAX_ROM_SAVE_BYTES } from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import { UntrustedFolder } from '../home/untrusted-folder.ts'
import { RetroArchConfig } from './retroarch-config.ts'
import { saveSuffixes } from './retroarch-cores.ts'
import { filesBelow } from './retroarch-roms.ts'
import type { Rom } from './retroarch-roms.ts'

const STATE_SUFFIX = '.state.auto'
const SORT_BY_CORE = 'sort_savefiles_enable'
/** At a clean exit, RetroArch writes the battery save just after the state. A new run takes longer to change it. */
const SAME_EXIT_MS = 5_000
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
  // Beside the ROM, we could not tell which of save and state is the newer one.
  if (['savefiles', 'savestates'].some((kind) => config.get(`${kind}_in_content_dir`) === 'true')) return
  const record = parseRecord(before)
  if (record.sortByCore !== undefined) config.set({ [SORT_BY_CORE]: record.sortByCore })
  if (session !== undefined) beginSession(config, rom, session, record)
  const isUnsorted = rom !== undefined && needsUnsortedSave(config, rom)
  const text = JSON.stringify({ ...record, sortByCore: isUnsorted ? (config.get(SORT_BY_CORE) ?? '') : undefined })
  if (text !== before) config.filesAt(file).write(file, text)
  if (isUnsorted) config.set({ [SORT_BY_CORE]: 'false' })
  if (!record.isOutsideLibrary) enableStates(config, rom, session)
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

/** Sets aside each automatic state that is older than its ROM's battery save, as after a crash. Never throws. */
export function dropStaleStates(env: Readonly<Record<string, string>>, warn: (message: string) => void): void {
  try {
    const config = new RetroArchConfig(env)
    const record = config.filesAt(config.folder).read(join(config.folder, RECORD_FILE))
    if (parseRecord(record?.toString()).isOutsideLibrary) return
    const [saves, states] = [savesFolder(config), statesFolder(config)]
    const modifiedMs = (file: string): number => config.filesAt(file).modifiedMs(file) ?? 0
    const keyOf = (file: string, stem: string): string => join(dirname(file).split('/')[0] ?? '', stem)
    const byRom = Map.groupBy(filesBelow(config.filesAt(saves), saves).filter(isRomSave), (save) =>
      keyOf(save, parse(save).name),
    )
    for (const state of filesBelow(config.filesAt(states), states).filter((file) => file.endsWith(STATE_SUFFIX))) {
      const latestMs = modifiedMs(join(states, state)) + SAME_EXIT_MS
      const ofRom = byRom.get(keyOf(state, basename(state, STATE_SUFFIX))) ?? []
      if (ofRom.some((save) => modifiedMs(join(saves, save)) > latestMs)) setAside(config, join(states, state))
    }
  } catch (error) {
    warn(`RetroArch may continue from an outdated state: ${messageOf(error)}`)
  }
}

/** Makes the ROM boot at its next start. */
export function setStatesAside(config: RetroArchConfig, { folder, stem }: Rom): void {
  for (const file of filesIn(config, join(statesFolder(config), folder)))
    if (basename(file) === stem + STATE_SUFFIX) setAside(config, file)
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

function statesFolder(config: RetroArchConfig): string {
  return config.pathOf('savestate_directory', 'states')
}
