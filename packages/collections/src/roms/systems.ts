// SPDX-License-Identifier: Apache-2.0
// Which system a folder, playlist or file belongs to. The cores' `.info` files name the systems. This file adds what they
// lack: short names, and which core to prefer. Pure.

import { extname } from 'node:path'
import type { Core } from './cores.ts'

/** Display name, libretro's name, further names of folders, extensions, and cores with the preferred one first. */
const KNOWN: readonly (readonly [string, string, string, string, string?])[] = [
  ['Famicom Disk System', 'Nintendo - Family Computer Disk System', 'fds', 'fds', 'nestopia mesen fceumm'],
  ['NES', 'Nintendo - Nintendo Entertainment System', 'famicom fc', 'nes fds unf', 'nestopia mesen fceumm'],
  [
    'SNES',
    'Nintendo - Super Nintendo Entertainment System',
    'sfc sfam snesna supernintendo superfamicom',
    'sfc smc',
    'snes9x bsnes_mercury_performance bsnes_mercury_balanced bsnes',
  ],
  ['Game Boy', 'Nintendo - Game Boy', 'gb sgb', 'gb', 'gambatte sameboy mgba'],
  ['Game Boy Color', 'Nintendo - Game Boy Color', 'gbc', 'gbc', 'gambatte sameboy mgba'],
  ['Game Boy Advance', 'Nintendo - Game Boy Advance', 'gba', 'gba', 'mgba vba_next'],
  ['Nintendo 64', 'Nintendo - Nintendo 64', 'n64', 'n64 z64 v64', 'mupen64plus_next parallel_n64'],
  ['Nintendo DS', 'Nintendo - Nintendo DS', 'nds', 'nds', 'melonds desmume'],
  ['Nintendo 3DS', 'Nintendo - Nintendo 3DS', '3ds n3ds', 'cci'],
  ['GameCube', 'Nintendo - GameCube', 'gc ngc', 'gcm', 'dolphin'],
  [
    'Mega Drive',
    'Sega - Mega Drive - Genesis',
    'md megadrivejp genesisslashmegadrive',
    'md gen smd bin',
    'genesis_plus_gx picodrive',
  ],
  ['Master System', 'Sega - Master System - Mark III', 'sms mark3', 'sms', 'genesis_plus_gx picodrive'],
  ['Game Gear', 'Sega - Game Gear', 'gg', 'gg', 'genesis_plus_gx picodrive'],
  ['Mega-CD', 'Sega - Mega-CD - Sega CD', 'megacdjp', 'cue chd m3u', 'genesis_plus_gx picodrive'],
  ['32X', 'Sega - 32X', 'sega32 sega32xjp sega32xna', '32x', 'picodrive'],
  ['Dreamcast', 'Sega - Dreamcast', 'dc', 'gdi cdi chd', 'flycast'],
  ['PC Engine', 'NEC - PC Engine - TurboGrafx 16', 'tg16 pce', 'pce', 'mednafen_pce_fast'],
  ['PC Engine CD', 'NEC - PC Engine CD - TurboGrafx-CD', 'tgcd pcecd', 'cue chd m3u', 'mednafen_pce_fast'],
  ['SuperGrafx', 'NEC - PC Engine SuperGrafx', '', 'sgx'],
  ['PlayStation', 'Sony - PlayStation', 'psx ps1 ps', 'cue chd pbp m3u', 'swanstation pcsx_rearmed mednafen_psx'],
  ['PlayStation 2', 'Sony - PlayStation 2', 'ps2', 'iso chd'],
  ['PSP', 'Sony - PlayStation Portable', '', 'iso cso', 'ppsspp'],
  ['Atari 2600', 'Atari - 2600', '', 'a26 bin', 'stella'],
  ['Neo Geo Pocket', 'SNK - Neo Geo Pocket', 'ngp', 'ngp'],
  ['Neo Geo Pocket Color', 'SNK - Neo Geo Pocket Color', 'ngpc', 'ngc'],
  ['WonderSwan', 'Bandai - WonderSwan', 'wswan', 'ws'],
  ['WonderSwan Color', 'Bandai - WonderSwan Color', 'wswanc', 'wsc'],
  // Its two cores spell the system differently.
  ['Pico-8', 'PICO8', '', 'p8', 'fake08 retro8'],
  ['Commodore 64', 'Commodore - 64', 'c64', 'd64 t64', 'vice_x64sc vice_x64'],
  ['Amiga', 'Commodore - Amiga', 'amiga500 amiga600 amiga1200', 'adf', 'puae'],
  ['Arcade', 'FBNeo - Arcade Games', 'fbneo fba cps cps1 cps2 cps3 neogeo neogeoaes neogeomvs', 'zip', 'fbneo'],
  ['Arcade', 'MAME', 'mamelibretro', 'zip', 'mame mame2003_plus mame2010 mame2003'],
]
const HANDHELD =
  /Game Boy|Virtual Boy|Game Gear|Nintendo 3?DS|Portable|Pocket|WonderSwan|Lynx|Pokemon Mini|Supervision|Arduboy|Handheld/
const COMPUTER = /^(DOS|Commodore|Amstrad - CPC|Sinclair|Sharp|Thomson|Atari\W+(ST|8))|MSX|PC-\d/
const ARCADE = /MAME|Arcade|Naomi|Atomiswave/i
/** Files of many systems, and private ones, have these extensions. */
const AMBIGUOUS = /^(zip|7z|md|bin|iso|cue|chd|m3u|gdi|pbp|cso)$/

export interface System {
  name: string
  /** libretro's name, which playlists and thumbnails have too. */
  database: string
  extensions: string[]
  preferred: string[]
  isHandheld: boolean
  isComputer: boolean
  /** A game is an archive that may need others beside it. */
  isArcade: boolean
}

export class Systems {
  readonly #byName = new Map<string, System>()

  constructor(cores: readonly Core[]) {
    for (const [name, database, folders, extensions, preferred = ''] of KNOWN)
      this.#add(
        { ...systemOf(database), name, extensions: words(extensions), preferred: words(preferred) },
        words(folders),
      )
    for (const database of new Set(cores.flatMap(({ databases }) => databases)))
      this.#add(this.named(database) ?? systemOf(database), [])
    for (const { databases, systemId, name } of cores) {
      const system = this.named(databases[0] ?? '')
      if (system !== undefined) this.#add(system, [systemId, name])
    }
  }

  /** By the name of a folder or playlist, in any case and with any punctuation. */
  named(name: string): System | undefined {
    return this.#byName.get(plain(name))
  }

  /** The system that an extension alone identifies. */
  ofExtension(extension: string): System | undefined {
    const row = AMBIGUOUS.test(extension) ? undefined : KNOWN.find((one) => ` ${one[3]} `.includes(` ${extension} `))
    return row && this.named(row[1])
  }

  #add(system: System, more: readonly string[]): void {
    const [maker = '', ...models] = system.database.split(' - ')
    const names = [system.database, system.name, ...models.flatMap((model) => [model, maker + model]), ...more]
    for (const name of names.map(plain))
      if (/[a-z]/.test(name) && !this.#byName.has(name)) this.#byName.set(name, system)
  }
}

/** A system of which only libretro's name is known. */
export function systemOf(database: string): System {
  const [maker = '', model = ''] = database.split(' - ')
  const isArcade = ARCADE.test(database)
  const name = /^(\d+|.{0,2})$/.test(model) ? `${maker} ${model}`.trim() : model
  return {
    name: isArcade ? 'Arcade' : name,
    database,
    extensions: [],
    preferred: [],
    isHandheld: HANDHELD.test(database),
    isComputer: COMPUTER.test(database),
    isArcade,
  }
}

/** Whether a core opens such files. RetroArch unpacks archives for every core. */
export function opens({ name, extensions }: Core, extension: string): boolean {
  const known =
    extensions.length > 0
      ? extensions
      : KNOWN.flatMap((row) => (words(row[4] ?? '').includes(name) ? words(row[3]) : []))
  return known.length === 0 || [...known, 'zip', '7z'].includes(extension)
}

/** In lower case, without the dot. */
export function extensionOf(path: string): string {
  return extname(path).slice(1).toLowerCase()
}

function words(text: string): string[] {
  return text.split(' ').filter(Boolean)
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z\d]/g, '')
}
