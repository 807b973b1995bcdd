// SPDX-License-Identifier: Apache-2.0
// The cores of the image runner-retroarch, for a scanner that runs elsewhere. A journey compares it with the image.

import type { Core, Firmware } from '../roms/cores.ts'

const GAME_BOYS = ['Nintendo - Game Boy', 'Nintendo - Game Boy Color']
const SNES_CHIPS = ['dsp1', 'dsp1b', 'dsp2', 'dsp3', 'dsp4', 'st010', 'st011', 'st018']

function optional(...paths: string[]): Firmware[] {
  return paths.map((path) => ({ path, description: '', isOptional: true }))
}

/** RetroArch finds its own cores by name, so the name stands for the file. */
function core(name: string, extensions: string, databases: string[], firmware: Firmware[] = []): Core {
  return { name, file: name, extensions: extensions.split(' '), databases, systemId: '', firmware }
}

/** The extensions are those that each build opens. Debian's `.info` files describe newer builds, which also open `.chd`. */
export const IMAGE_CORES: readonly Core[] = [
  core(
    'bsnes_mercury_performance',
    'sfc smc',
    ['Nintendo - Super Nintendo Entertainment System'],
    optional(...SNES_CHIPS.flatMap((chip) => [`${chip}.data.rom`, `${chip}.program.rom`])),
  ),
  core('desmume', 'nds bin', ['Nintendo - Nintendo DS'], optional('firmware.bin', 'bios7.bin', 'bios9.bin')),
  core('gambatte', 'gb gbc dmg', GAME_BOYS, optional('gb_bios.bin', 'gbc_bios.bin')),
  core(
    'mednafen_pce_fast',
    'pce cue ccd',
    ['NEC - PC Engine - TurboGrafx 16', 'NEC - PC Engine CD - TurboGrafx-CD'],
    optional('syscard3.pce', 'syscard2.pce', 'syscard1.pce', 'gexpress.pce'),
  ),
  core(
    'mednafen_psx',
    'cue toc ccd m3u',
    ['Sony - PlayStation'],
    [
      { path: 'scph5500.bin', description: 'JP', isOptional: false },
      { path: 'scph5501.bin', description: 'US', isOptional: false },
      { path: 'scph5502.bin', description: 'EU', isOptional: false },
    ],
  ),
  core('mednafen_vb', 'vb vboy bin', ['Nintendo - Virtual Boy']),
  core('mednafen_wswan', 'ws wsc', ['Bandai - WonderSwan', 'Bandai - WonderSwan Color']),
  core('mgba', 'gba gb gbc', ['Nintendo - Game Boy Advance', ...GAME_BOYS], optional('gba_bios.bin')),
  core(
    'nestopia',
    'nes fds unf unif',
    ['Nintendo - Nintendo Entertainment System', 'Nintendo - Family Computer Disk System'],
    optional('disksys.rom'),
  ),
]
