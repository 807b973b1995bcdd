// SPDX-License-Identifier: Apache-2.0
// An installation of RetroArch: its folders, and its cores as their `.info` files describe them.

import { basename, join, resolve } from 'node:path'
import { readList } from '../read/files.ts'
import { flatpakFolder } from '../read/scan.ts'
import type { Installation, Scan } from '../read/scan.ts'
import type { Disk, Listing } from './disk.ts'

export const FLATPAK = 'org.libretro.RetroArch'
const CORE_FOLDERS = ['lib', 'lib64', 'lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu', 'local/lib'].map(
  (lib) => `/usr/${lib}/libretro`,
)
const RETROPIE_CORES = '/opt/retropie/libretrocores'

export interface Firmware {
  /** Relative to RetroArch's system folder. */
  path: string
  description: string
  isOptional: boolean
}

export interface Core {
  name: string
  /** Undefined if it is not installed. */
  file: string | undefined
  /** Empty without an `.info` file, as are the others. */
  extensions: string[]
  /** The systems that it runs, such as `Nintendo - Game Boy`. */
  databases: string[]
  systemId: string
  firmware: Firmware[]
}

export interface RetroArch extends Installation {
  isFlatpak: boolean
  cores: Map<string, Core>
  /** The configured one, and the usual one. */
  folders: Record<'playlists' | 'thumbnails' | 'system', [string, string]>
}

/** `gambatte` for any file of that core, also one of Windows or Android. */
export function coreName(file: string): string | undefined {
  return /([^/\\]+)_libretro(_android)?\.\w+$/.exec(file)?.[1]
}

/** A core with what its `.info` file says. */
export function coreOf(name: string, file: string | undefined, info: ReadonlyMap<string, string> = new Map()): Core {
  const list = (text = ''): string[] => text.split('|').filter(Boolean)
  const firmware = [...info]
    .filter(([key]) => /^firmware\d+_path$/.test(key))
    .map(([key, path]) => ({
      path,
      description: info.get(key.replace('path', 'desc')) ?? '',
      isOptional: info.get(key.replace('path', 'opt')) === 'true',
    }))
  const isEmulator = info.get('categories') === 'Emulator'
  return {
    name,
    file,
    extensions: list(info.get('supported_extensions')?.toLowerCase()),
    databases: list(info.get('database') ?? (isEmulator ? info.get('systemname') : '')),
    systemId: info.get('systemid') ?? '',
    firmware,
  }
}

/** Also works if it is not installed. */
export async function readRetroArch(installation: Installation, scan: Scan, disk: Disk): Promise<RetroArch> {
  const own = join(installation.config, 'retroarch')
  const isFlatpak = installation.command[0] === 'flatpak'
  const settings = await readSettings(join(own, 'retroarch.cfg'), scan, disk)
  const foldersOf = (key: string, usual: string): [string, string] => {
    const value = (settings.get(key) ?? '').replace(/^~/, () => scan.places.home)
    return [resolve(own, value.startsWith('/') ? value : usual), join(own, usual)]
  }
  const shipped = await shippedFolders(isFlatpak, scan, disk)
  const coreFolders = await disk.listAll([
    join(own, 'cores'),
    ...foldersOf('libretro_directory', 'cores'),
    ...shipped.cores,
  ])
  const infoFolders = await disk.listAll([
    ...foldersOf('libretro_info_path', 'info'),
    join(own, 'cores'),
    ...shipped.info,
  ])
  const [files, infos] = [byCore(coreFolders, '.so'), byCore([...infoFolders, ...coreFolders], '.info')]
  const read = async (name: string): Promise<[string, Core]> => [
    name,
    coreOf(name, files.get(name), await readSettings(infos.get(name) ?? '', scan)),
  ]
  const cores = new Map(await Promise.all([...new Set([...files.keys(), ...infos.keys()])].map(read)))
  const folders = {
    playlists: foldersOf('playlist_directory', 'playlists'),
    thumbnails: foldersOf('thumbnails_directory', 'thumbnails'),
    system: foldersOf('system_directory', 'system'),
  }
  return { ...installation, isFlatpak, cores, folders }
}

/** The `key = "value"` lines of a file; none if it is missing. With `disk`, its changes cause a new scan. */
export async function readSettings(file: string, scan: Scan, disk?: Disk): Promise<Map<string, string>> {
  await disk?.watch(file)
  const text = (await scan.attempt(file, async () => await readList(file))) ?? ''
  return new Map(
    [...text.matchAll(/^[ \t]*(\w+)[ \t]*=(.*)$/gm)].map(([, key = '', value = '']) => [
      key,
      value.trim().replaceAll('"', ''),
    ]),
  )
}

async function shippedFolders(
  isFlatpak: boolean,
  { places }: Scan,
  disk: Disk,
): Promise<Record<'cores' | 'info', string[]>> {
  if (isFlatpak) {
    const app = flatpakFolder(FLATPAK, places)
    return { cores: [], info: app === undefined ? [] : [join(app, 'current/active/files/share/libretro/info')] }
  }
  const ofRetroPie = (await disk.list(RETROPIE_CORES))?.folders.map((name) => join(RETROPIE_CORES, name)) ?? []
  return {
    cores: [...CORE_FOLDERS, ...ofRetroPie],
    info: ['/usr/share/libretro/info', '/usr/local/share/libretro/info'],
  }
}

/** The files with that extension, by the name of their core. The first folder wins. */
export function byCore(folders: readonly Listing[], extension: string): Map<string, string> {
  const suffix = `_libretro${extension}`
  return new Map(
    folders
      .toReversed()
      .flatMap(({ path, files }) =>
        files
          .filter((name) => name.endsWith(suffix))
          .map((name) => [basename(name, suffix), join(path, name)] as const),
      ),
  )
}
