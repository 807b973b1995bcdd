// SPDX-License-Identifier: Apache-2.0
// Makes a NestriGame's name and spec from a ROM or a PC game. Only the collection chooses image, network and Secrets;
// the volume fills in paths. Pure.

import { hash } from 'node:crypto'
import { posix } from 'node:path'
import { MOUNT_PATH, volumePath, volumeRoom } from '@nestri/collections'
import type { Overrides, PcRoom, VolumeRom } from '@nestri/collections'
import { multitapOf, NO_MULTITAP_FLAG, PORTS_WITHOUT_MULTITAP, RUN_AHEAD_VARIABLE, runAheadEnv } from '@nestri/roms'
import { romRoom } from '@nestri/room'
import type { NestriCollectionSpec } from '../api/nestri-collection.gen.ts'

/** For the systems that `romRoom` does not know, which draw 3D on the CPU. An estimate. */
const OTHER_SYSTEMS = { display: { widthPixels: 960, heightPixels: 720 }, requests: { cpu: '1500m', memory: '1Gi' } }
/** A quota counts limits, and a room's usual 8 GiB would leave no place for a second player. */
const ROM_MEMORY_LIMITS = { of2d: '2Gi', other: '4Gi' }
/** An estimate for a small game with Wine, desktop and encoder. Its memory may grow to a room's usual limit. */
const PC_REQUESTS = { cpu: '1500m', memory: '2Gi' }
/** What a PC game asks of its node, unless its collection chooses otherwise. */
export const PC_DEFAULTS: Fields = { gpu: { mode: 'auto' }, resources: { requests: PC_REQUESTS } }
/** A NestriGame needs a command even if its problem refuses Play. */
const CANNOT_START: Omit<PcRoom, 'workingDirectory' | 'pauseWithoutPlayers'> = {
  flavor: 'custom',
  launchCommand: ['false'],
  env: [],
  allowSandbox: false,
  folders: [],
}
const BIOS_VARIABLE = 'RETROARCH_BIOS_FILES'

type Fields = Readonly<Record<string, unknown>>

/** Favourites and copies of saves refer to this name, so the rule must not change. A PC game keeps that of its first path. */
export function gameName(collection: string, { path }: Pick<VolumeRom, 'path'>): string {
  return `${collection}-${hash('sha256', path).slice(0, 12)}`
}

/**
 * The spec, without the API server's defaults.
 * @throws for a hidden ROM, because no list of groups admits nobody
 */
export function gameSpec(spec: NestriCollectionSpec, rom: VolumeRom, overrides: Overrides): Fields {
  const { title = rom.title, audience: groups } = overrides.of(rom)
  if (groups === null) throw new Error(`${rom.path} is hidden`)
  const room = rom.pc === undefined ? roomOfRom(spec, rom, overrides) : roomOfPcGame(spec, rom, overrides)
  return {
    title,
    system: rom.system,
    description: rom.description,
    needsKeyboard: rom.needsKeyboard,
    ...(rom.pc?.collect && { collect: rom.pc.collect }),
    groups,
    home: spec.home,
    room: withSeats(room, overrides.seatsOf(rom)),
  }
}

/** Whether neither a list nor the collection says how many can play the game. */
export function hasDefaultSeats({ room = {} }: NestriCollectionSpec, rom: VolumeRom, overrides: Overrides): boolean {
  return rom.hasUnknownPlayers === true && (overrides.seatsOf(rom) ?? valueAt(room, 'session.seats')) === undefined
}

/** The API server refuses a game with more seats than participants. */
function withSeats(room: Fields, seats: number | undefined): Fields {
  if (seats === undefined) return room
  const isTooSmall = Number(valueAt(room, 'session.maxParticipants')) < seats
  return merged(room, { session: { seats, ...(isTooSmall && { maxParticipants: seats }) } })
}

function roomOfRom(spec: NestriCollectionSpec, rom: VolumeRom, overrides: Overrides): Fields {
  const of2d = romRoom(rom.database, rom.core)
  const { display, requests } = of2d ?? OTHER_SYSTEMS
  // A collection that chooses its own memory may ask for more than this limit.
  const choosesMemory = ['resources.requests.memory', 'resources.limits'].some(
    (path) => valueAt(spec.room ?? {}, path) !== undefined,
  )
  const limits = { memory: of2d ? ROM_MEMORY_LIMITS.of2d : ROM_MEMORY_LIMITS.other }
  // A game's size is a limit, and ours is meant for the CPU. With a GPU, the size follows the player's screen.
  const followsScreen = (valueAt(spec.room ?? {}, 'gpu.mode') ?? 'none') !== 'none' && !of2d?.display.pixelArt
  const defaults = {
    gpu: { mode: 'none' },
    ...(!followsScreen && { display }),
    resources: { requests, ...(!choosesMemory && { limits }) },
    session: { seats: rom.seats, pauseWithoutPlayers: true },
    sandbox: { network: 'none' },
  }
  return merged(merged(defaults, spec.room ?? {}), fixedFields(spec, rom, multitapFlags(spec, rom, overrides)))
}

/** The seats of a whole collection say nothing about one game, and a multitap breaks some games for two. */
function multitapFlags({ room = {} }: NestriCollectionSpec, rom: VolumeRom, overrides: Overrides): string[] {
  const hasMoreSeats = Number(valueAt(room, 'session.seats')) > PORTS_WITHOUT_MULTITAP
  const isForTwo = (overrides.seatsOf(rom) ?? rom.seats) <= PORTS_WITHOUT_MULTITAP
  return hasMoreSeats && isForTwo && multitapOf(rom.core, rom.path) !== undefined ? [NO_MULTITAP_FLAG] : []
}

function roomOfPcGame(spec: NestriCollectionSpec, { path, seats, pc }: VolumeRom, overrides: Overrides): Fields {
  const start = pc?.launch && volumeRoom(path, pc.launch, overrides)
  const { flavor, launchCommand, env, allowSandbox, folders } = start && !('problem' in start) ? start : CANNOT_START
  const { pauseWithoutPlayers } = overrides.startOf(path)
  const workingDirectory = posix.join(MOUNT_PATH, path)
  const defaults = {
    ...PC_DEFAULTS,
    session: { seats, pauseWithoutPlayers: true },
    sandbox: { network: 'none' },
  }
  // Beside ROMs, the image, the Secrets and the network were chosen for RetroArch.
  const hasRoms = volumePath(spec.path) !== volumePath(spec.programsPath ?? '')
  const room = Object.fromEntries(
    Object.entries(spec.room ?? {}).filter(([name]) => !hasRoms || !['runner', 'sandbox'].includes(name)),
  )
  const isReplaced = (variable: unknown): boolean =>
    isFields(variable) && env.some(({ name }) => name === variable['name'])
  return merged(merged(defaults, room), {
    flavor,
    runner: {
      launchCommand,
      workingDirectory,
      env: [...envOf(room).filter((variable) => !isReplaced(variable)), ...env],
      ...(allowSandbox && { allowSandbox }),
    },
    ...(pauseWithoutPlayers !== undefined && { session: { pauseWithoutPlayers } }),
    ...confinement(spec.existingClaim, [...new Set([workingDirectory, ...folders])]),
  })
}

function valueAt(room: Fields, path: string): unknown {
  return path.split('.').reduce<unknown>((part, name) => (isFields(part) ? part[name] : undefined), room)
}

function envOf(room: Fields | undefined): unknown[] {
  return isFields(room?.['runner']) ? [room['runner']['env'] ?? []].flat() : []
}

function confinement(existingClaim: string, paths: readonly string[]): Fields {
  return {
    storage: {
      library: { existingClaim, readOnly: true, mountPath: MOUNT_PATH },
      folders: paths.map((path) => ({ path })),
    },
    sandbox: { enforce: true },
  }
}

/** What `spec.room` cannot change. */
function fixedFields(
  { existingClaim, coresPath, room }: NestriCollectionSpec,
  rom: VolumeRom,
  flags: string[],
): Fields {
  const mounted = (path: string): string => posix.join(MOUNT_PATH, path)
  const coreFile = rom.isExtraCore && coresPath !== '' ? [mounted(`${coresPath}/${rom.core}_libretro.so`)] : []
  const bios = Object.entries(rom.bios).map(([name, path]) => [name, mounted(path)])
  const biosEnv = bios.length === 0 ? [] : [{ name: BIOS_VARIABLE, value: JSON.stringify(Object.fromEntries(bios)) }]
  const choosesRunAhead = envOf(room).some((variable) => isFields(variable) && variable['name'] === RUN_AHEAD_VARIABLE)
  return {
    flavor: 'retroarch',
    runner: {
      launchCommand: ['retroarch', '--fullscreen', '-L', coreFile[0] ?? rom.core, ...flags, mounted(rom.path)],
      env: [...envOf(room), ...biosEnv, ...(choosesRunAhead ? [] : runAheadEnv(rom.database, rom.core))],
    },
    ...confinement(existingClaim, [...rom.files.map(mounted), ...coreFile]),
  }
}

/** Objects are merged, and all other values replaced. */
function merged(base: Fields, change: Fields): Fields {
  const changed = Object.entries(change).map(([name, value]) => {
    const old = base[name]
    return [name, isFields(old) && isFields(value) ? merged(old, value) : value] as const
  })
  return { ...base, ...Object.fromEntries(changed) }
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
