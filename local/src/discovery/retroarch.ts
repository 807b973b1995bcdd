// SPDX-License-Identifier: Apache-2.0
// Games for RetroArch: those of its playlists, and the files in `roms/SYSTEM/` of the library or the home folder.

import { existsSync } from 'node:fs'
import { basename, dirname, join, parse, relative } from 'node:path'
import { findProgram } from '@nestri/runtime'
import * as v from 'valibot'
import { filesIn, firstExisting, imagesAmong, readUtf8 } from './files.ts'
import type { Found, Installation, Scan } from './scan.ts'

/** Names of the folder, extensions beside zip and 7z, and cores with the preferred one first. */
const SYSTEMS = [
  ['nes famicom', 'nes fds', 'nestopia mesen fceumm'],
  ['snes sfc', 'sfc smc', 'snes9x bsnes_mercury_performance bsnes_mercury_balanced bsnes'],
  ['gb gbc', 'gb gbc', 'gambatte sameboy mgba'],
  ['gba', 'gba', 'mgba vba_next'],
  ['n64', 'n64 z64 v64', 'mupen64plus_next parallel_n64'],
  ['nds', 'nds', 'melonds desmume'],
  ['genesis megadrive mastersystem sms gamegear', 'md gen smd bin sms gg', 'genesis_plus_gx picodrive'],
  ['pcengine tg16', 'pce', 'mednafen_pce_fast'],
  ['psx ps1', 'cue chd pbp m3u', 'swanstation pcsx_rearmed mednafen_psx'],
  ['atari2600', 'a26 bin', 'stella'],
  ['arcade fbneo', 'zip', 'fbneo'],
].map((row) => row.map((words) => words.split(' ')))
const CORE_FOLDERS = ['lib', 'lib64', 'lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu'].map(
  (lib) => `/usr/${lib}/libretro`,
)

const text = v.optional(v.string(), '')
const playlist = v.object({ default_core_path: text, items: v.array(v.unknown()) })
const item = v.object({ path: v.string(), label: text, core_path: text })

export async function retroArch(scan: Scan): Promise<void> {
  const { home, library, path } = scan.places
  const [native, flatpak] = scan.installations('retroarch', 'org.libretro.RetroArch')
  for (const installation of [native, flatpak]) {
    for (const file of await filesIn(join(installation.config, 'retroarch/playlists')))
      if (/^(?!content_).*\.lpl$/.test(basename(file)))
        await scan.attempt(file, async () => await readPlaylist(scan, file, installation))
  }
  const installation = findProgram('retroarch', path) === undefined && existsSync(flatpak.config) ? flatpak : native
  const folders = [library, home, join(home, 'Emulation')].flatMap((folder) =>
    ['roms', 'ROMs', 'Roms'].map((name) => join(folder, name)),
  )
  for (const folder of folders) await readRoms(scan, folder, installation)
}

async function readPlaylist(scan: Scan, file: string, installation: Installation): Promise<void> {
  const list = v.parse(playlist, JSON.parse(await readUtf8(file)))
  const expand = (path: string): string => path.replace(/^~/, () => scan.places.home)
  const add = (entry: unknown): void => {
    const { path, label, core_path } = v.parse(item, entry)
    const core = [core_path, list.default_core_path].find((one) => one !== '' && one !== 'DETECT')
    const title = label || parse(path).name
    if (core === undefined) throw new Error(`${title} has no core; set the playlist's default core in RetroArch`)
    const image = `${title.replaceAll(/[&*/:`"<>?\\|]/g, '_')}.png`
    const cover = firstExisting([join(dirname(file), '../thumbnails', parse(file).name, 'Named_Boxarts', image)])
    scan.games.push({ source: 'RetroArch', title, cover, ...startOf(installation, expand(core), expand(path)) })
  }
  for (const [i, entry] of list.items.entries()) await scan.attempt(file, () => add(entry), `entry ${i + 1}`)
}

async function readRoms(scan: Scan, folder: string, installation: Installation): Promise<void> {
  const files = await filesIn(folder, 2)
  const imageOf = imagesAmong(files)
  const known = new Set(scan.games.map(({ key }) => key))
  const bySystem = Map.groupBy(
    files.filter((file) => dirname(file) !== folder),
    (file) => relative(folder, file).split('/')[0] ?? '',
  )
  for (const [system, inside] of bySystem) {
    const [, types, cores = []] = SYSTEMS.find(([names]) => names?.includes(system.toLowerCase())) ?? []
    const isRom = (file: string): boolean =>
      [...(types ?? []), 'zip', '7z'].includes(parse(file).ext.slice(1).toLowerCase())
    const roms = inside.filter(
      (file) => !known.has(file) && (types === undefined ? !file.endsWith('.txt') : isRom(file)),
    )
    if (roms.length === 0) continue
    await scan.attempt(join(folder, system), () => {
      if (types === undefined)
        throw new Error(`the known systems are ${SYSTEMS.map(([names]) => names?.[0]).join(', ')}`)
      const places = [join(installation.config, 'retroarch/cores'), ...CORE_FOLDERS]
      const core = firstExisting(cores.flatMap((name) => places.map((place) => join(place, `${name}_libretro.so`))))
      if (core === undefined) throw new Error(`it needs one of the libretro cores ${cores.join(', ')}`)
      for (const rom of roms) {
        const { dir, name: title } = parse(rom)
        scan.games.push({
          source: 'ROMs',
          title,
          cover: imageOf(join(dir, title)),
          ...startOf(installation, core, rom),
        })
      }
    })
  }
}

function startOf(
  { command }: Installation,
  core: string,
  rom: string,
): Pick<Found, 'key' | 'command' | 'folders' | 'launcher'> {
  // A playlist names a file in an archive as ARCHIVE#FILE.
  const file = rom.replace(/(\.(?:zip|7z))#.*/i, '$1')
  if (!existsSync(file)) throw new Error(`${file} does not exist`)
  return {
    key: rom,
    command: [...command, '--fullscreen', '-L', core, rom],
    // These two list further files beside them.
    folders: [core, /\.(cue|m3u)$/i.test(file) ? dirname(file) : file],
    launcher: command[0] === 'flatpak' ? 'package' : undefined,
  }
}
