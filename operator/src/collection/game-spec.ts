// SPDX-License-Identifier: Apache-2.0
// Makes a NestriGame's name and spec from a ROM. Only the collection chooses image and Secrets; a ROM fills in paths. Pure.

import { hash } from 'node:crypto'
import { posix } from 'node:path'
import type { Overrides, VolumeRom } from '@nestri/collections'
import { romRoom } from '@nestri/room'
import type { NestriCollectionSpec } from '../api/nestri-collection.gen.ts'

/** Where games and the scanner have the volume. */
export const MOUNT_PATH = '/games'
/** For the systems that `romRoom` does not know, which draw 3D on the CPU. An estimate. */
const OTHER_SYSTEMS = { display: { widthPixels: 960, heightPixels: 720 }, requests: { cpu: '1500m', memory: '1Gi' } }
const BIOS_VARIABLE = 'RETROARCH_BIOS_FILES'

type Fields = Readonly<Record<string, unknown>>

/** Favourites and copies of saves refer to this name, so the rule must not change. */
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
  const { display, requests } = romRoom(rom.database, rom.core) ?? OTHER_SYSTEMS
  const defaults = {
    gpu: { mode: 'none' },
    display,
    resources: { requests },
    session: { seats: rom.seats, pauseWithoutPlayers: true },
    sandbox: { network: 'none' },
  }
  return {
    title,
    system: rom.system,
    description: rom.description,
    needsKeyboard: rom.needsKeyboard,
    groups,
    home: spec.home,
    room: merged(merged(defaults, spec.room ?? {}), fixedFields(spec, rom)),
  }
}

/** What `spec.room` cannot change. */
function fixedFields({ existingClaim, coresPath, room }: NestriCollectionSpec, rom: VolumeRom): Fields {
  const mounted = (path: string): string => posix.join(MOUNT_PATH, path)
  const coreFile = rom.isExtraCore && coresPath !== '' ? [mounted(`${coresPath}/${rom.core}_libretro.so`)] : []
  const bios = Object.entries(rom.bios).map(([name, path]) => [name, mounted(path)])
  const ownEnv = isFields(room?.['runner']) ? [room['runner']['env'] ?? []].flat() : []
  const biosEnv = bios.length === 0 ? [] : [{ name: BIOS_VARIABLE, value: JSON.stringify(Object.fromEntries(bios)) }]
  return {
    flavor: 'retroarch',
    runner: {
      launchCommand: ['retroarch', '--fullscreen', '-L', coreFile[0] ?? rom.core, mounted(rom.path)],
      env: [...ownEnv, ...biosEnv],
    },
    storage: {
      library: { existingClaim, readOnly: true, mountPath: MOUNT_PATH },
      folders: [...rom.files.map(mounted), ...coreFile].map((path) => ({ path })),
    },
    sandbox: { enforce: true },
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
