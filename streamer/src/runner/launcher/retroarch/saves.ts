// SPDX-License-Identifier: Apache-2.0
// Gives each ROM its own saves and states. RetroArch names them after the ROM's file, so it is set to sort them by the
// ROM's folder. That also works in its menu, and stays right when RetroArch stores its settings at exit.

import { basename, dirname, join, relative, resolve } from 'node:path'
import { OF_ONE_ROM, ROM_INDEX_FILE, sessionIn } from '@nestri/homes'
import * as v from 'valibot'
import { RetroArchConfig } from './config-file.ts'
import { followCore } from './cores.ts'
import { RomIdentity } from './rom-identity.ts'
import { claimRecord, romRecord } from './rom-records.ts'
import type { RomRecord } from './rom-records.ts'
import { MAX_COPY_BYTES, RomSaves } from './rom-saves.ts'
import { romVersion } from './rom-version.ts'
import type { RomVersion } from './rom-version.ts'
import { filesBelow, readCommand, romAt, romOfCommand, romsOfMenu } from './roms.ts'
import type { Rom } from './roms.ts'
import { prepareStates, setStatesAside, statesFolder } from './states.ts'
import type { StartedRom } from './states.ts'

/** As in the names of RetroArch's settings, with the usual folder. */
const KINDS = { savefile: 'saves', savestate: 'states' }
const pathList = v.pipe(v.string(), v.parseJson(), v.array(v.string()))

const indexSchema = v.object({
  /** By kind: the files from before saves were sorted. They stay in place. */
  unsorted: v.record(v.string(), v.array(v.string())),
  /** `FOLDER/STEM` of the ROMs that have their copies, so that a save which a player deletes stays deleted. */
  copied: v.array(v.string()),
  /** The ROMs that were started directly, with the folder of their saves. */
  roms: v.array(romRecord),
})
type Index = v.InferOutput<typeof indexSchema>

export interface SavesOptions {
  /** Of the game. */
  env: Readonly<Record<string, string>>
  command: readonly string[]
  /** Where the game starts. */
  cwd: string
  /** Empty if there is none. */
  romFolder: string
  /** Called if the ROM's automatic state is set aside because it is of another version. */
  onChangedRom?: () => void
}

/**
 * Sorts the home's saves, and returns the command to run. Each ROM first gets a copy of the unsorted saves that it would
 * have loaded. Only an uploaded save overwrites another.
 * @throws {Error} if the saves are outside the home or behind a link, or cannot be copied; the settings stay as they were
 */
export function separateSaves({ env, command, cwd, romFolder, onChangedRom }: SavesOptions): readonly string[] {
  const { core, choosesSaves, patches } = readCommand(command)
  const config = new RetroArchConfig(env)
  const kinds = Object.entries(KINDS)
    .filter(([kind]) => config.get(`${kind}s_in_content_dir`) !== 'true')
    .map(([kind, usual]) => ({
      kind,
      setting: `sort_${kind}s_by_content_enable`,
      folder: config.pathOf(`${kind}_directory`, usual),
    }))
  if (choosesSaves || kinds.length === 0) return command
  const indexFile = join(config.folder, ROM_INDEX_FILE)
  const files = config.filesAt(indexFile)
  const index = parseIndex(files.read(indexFile), indexFile)
  const slotsBefore = slotsOf(index)
  for (const { kind, setting, folder } of kinds)
    index.unsorted[kind] ??= config.get(setting) === 'true' ? [] : filesBelow(config.filesAt(folder), folder)
  const named = romOfCommand(command, cwd)
  const saves = new RomSaves(
    config,
    kinds.map(({ folder }) => folder),
  )
  const record = named && recordOf(index, named, saves, env)
  const rom: StartedRom | undefined = named && record && { ...named, folder: record.folder, core }
  copyUnsorted(index, config, kinds, [...(rom ? [rom] : []), ...withUnsortedSaves(index, config, romFolder)])
  if (rom !== undefined && record !== undefined) {
    const version = romVersion(
      rom,
      config.home,
      patches.map((patch) => resolve(cwd, patch)),
    )
    if (followVersion(config, rom, record, version)) onChangedRom?.()
    switchCore(config, rom, record, saves)
  }
  storeIndex(config, indexFile, index, slotsBefore)
  config.set(Object.fromEntries(kinds.map(({ setting }) => [setting, 'true'])))
  prepareStates(config, rom, sessionIn(env))
  return rom === undefined ? command : withAlias(command, config, rom)
}

/**
 * When the ROM of a state last changed its version, if that is known.
 * @param state the path of its slot 0
 * @throws {Error} if the records are damaged
 */
export function romChangedAtMs(config: RetroArchConfig, state: string): number | undefined {
  const indexFile = join(config.folder, ROM_INDEX_FILE)
  const { roms } = parseIndex(config.filesAt(indexFile).read(indexFile), indexFile)
  const [folder] = relative(statesFolder(config), state).split('/')
  return roms.find((one) => one.folder === folder && `${romAt(one.path).stem}.state` === basename(state))?.changedAtMs
}

function recordOf(index: Index, rom: Rom, saves: RomSaves, env: SavesOptions['env']): RomRecord {
  const told = v.safeParse(pathList, env['RETROARCH_MISSING_ROMS'])
  const identity = new RomIdentity(rom, env['HOME'] ?? '')
  const missing = told.success ? told.output : undefined
  const record = claimRecord(index.roms, { rom, identity, saves, game: sessionIn(env)?.game, missing })
  // An older, unsorted state must not join the saves that it has inherited.
  const key = join(record.folder, rom.stem)
  if (record.formerPaths !== undefined && !index.copied.includes(key)) index.copied.push(key)
  return record
}

/**
 * A state holds memory and a program counter, which mean something else in another version of the ROM. Returns whether
 * it has set such a state aside. The record keeps the time of the change, because going back can return an older state.
 */
function followVersion(config: RetroArchConfig, rom: Rom, record: RomRecord, version: RomVersion | undefined): boolean {
  if (version === undefined) return false
  const isChanged = record.version !== undefined && record.version !== version.id
  // Earlier releases recorded no version, so only its time tells whether a patch is new.
  if (record.version === undefined) record.changedAtMs ??= version.patchedAtMs
  // A clock that was ahead must not make every new state count as an old one.
  if (isChanged || (record.changedAtMs ?? 0) > Date.now()) record.changedAtMs = Date.now()
  record.version = version.id
  return setStatesAside(config, rom, isChanged ? Infinity : (record.changedAtMs ?? -Infinity))
}

function switchCore(config: RetroArchConfig, rom: StartedRom, record: RomRecord, saves: RomSaves): void {
  // A state works only in the core that has written it.
  if (rom.core !== '' && (record.core ?? rom.core) !== rom.core) setStatesAside(config, rom)
  followCore(record, rom, rom.core, saves)
  rom.isUnsorted = record.isUnsorted
}

function slotsOf({ unsorted, copied, roms }: Index): string {
  return JSON.stringify([unsorted, copied, roms.map(({ folder }) => folder)])
}

function storeIndex(config: RetroArchConfig, file: string, index: Index, slotsBefore: string): void {
  const [files, text] = [config.filesAt(file), JSON.stringify(index)]
  try {
    if (text !== String(files.read(file))) files.write(file, text)
  } catch (error) {
    // A known ROM also starts on a full disk.
    if (slotsOf(index) !== slotsBefore) throw error
  }
}

/** If a ROM's saves are not named after its real folder, RetroArch gets it through a link of the right name. */
function withAlias(
  command: readonly string[],
  config: RetroArchConfig,
  { path, file, folder }: Rom,
): readonly string[] {
  if (folder === romAt(path).folder) return command
  const alias = join(config.folder, 'nestri-roms', folder)
  config.filesAt(alias).link(alias, dirname(file))
  return command.with(readCommand(command).romIndex ?? -1, join(alias, path.slice(dirname(file).length)))
}

function parseIndex(bytes: Buffer | undefined, file: string): Index {
  try {
    return bytes === undefined
      ? { unsorted: {}, copied: [], roms: [] }
      : v.parse(indexSchema, JSON.parse(String(bytes)))
  } catch (cause) {
    throw new Error(`${file} is damaged; restore or delete it`, { cause })
  }
}

function withUnsortedSaves({ unsorted }: Index, config: RetroArchConfig, romFolder: string): Rom[] {
  const stems = new Set(
    Object.values(unsorted)
      .flat()
      .map((file) => ownerOf(file) ?? romAt(file).stem),
  )
  if (stems.size === 0) return []
  const { played, others } = romsOfMenu(config, romFolder)
  return [...played, ...others.filter(({ stem }) => stems.has(stem))]
}

function copyUnsorted(
  index: Index,
  config: RetroArchConfig,
  kinds: readonly { kind: string; folder: string }[],
  roms: readonly Rom[],
): void {
  const budget = { bytes: MAX_COPY_BYTES.start }
  for (const rom of roms) {
    const key = join(rom.folder, rom.stem)
    if (index.copied.includes(key)) continue
    for (const { kind, folder } of kinds) copySaves(config, folder, index.unsorted[kind] ?? [], rom, budget)
    index.copied.push(key)
  }
}

function copySaves(
  config: RetroArchConfig,
  root: string,
  unsorted: readonly string[],
  { folder, stem }: Rom,
  budget: { bytes: number },
): void {
  const files = config.filesAt(root)
  for (const file of unsorted.filter((one) => (ownerOf(one) ?? stem) === stem)) {
    const target = join(root, folder, file)
    const bytes = files.has(target)
      ? undefined
      : files.read(join(root, file), Math.min(MAX_COPY_BYTES.file, budget.bytes))
    if (bytes === undefined) continue
    budget.bytes -= bytes.length
    files.write(target, bytes)
  }
}

function ownerOf(file: string): string | undefined {
  return OF_ONE_ROM.exec(basename(file))?.[1]
}
