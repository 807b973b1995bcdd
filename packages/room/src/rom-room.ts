// SPDX-License-Identifier: Apache-2.0
// The desktop and the resources that a ROM needs, by its system and core. Pure.

import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import type { NestriRoomSpec } from '@nestri/protocol'

/**
 * libretro's name of a system, the desktop's width and height, and its shape unless the pixels are square. Each size is
 * an even multiple of the system's own, so that every pixel has its own colour in 4:2:0 video.
 */
const PIXEL_GRIDS: readonly (readonly [RegExp, number, number, string?])[] = [
  [/Game Boy Advance/, 480, 320],
  [/Game Boy/, 320, 288],
  [/Virtual Boy/, 768, 448],
  [/Pokemon Mini/, 384, 256],
  [/Nintendo DS/, 512, 768],
  [/Nintendo Entertainment System|Family Computer|Satellaview|Sufami/, 512, 448, '4:3'],
  [/Game Gear/, 320, 288, '4:3'],
  [/Master System|SG-1000|ColecoVision/, 512, 384, '32:21'],
  [/Mega Drive|Mega-CD|32X|Sega - PICO|Neo Geo CD/, 640, 448, '4:3'],
  [/PC Engine/, 512, 480, '6:5'],
  [/Neo Geo Pocket/, 320, 304],
  // Four times, because some of their games are played upright.
  [/WonderSwan/, 896, 576],
  [/Lynx/, 640, 408],
  [/Supervision|WASM-4/, 320, 320],
  [/Arduboy|CHIP-8/, 512, 256],
  [/PICO-?8/, 512, 512],
  [/TIC-80/, 480, 272],
  [/LowRes NX/, 320, 256],
]
/** 2D systems whose games each have another size. */
const WITHOUT_GRID =
  /MAME|Arcade Games|^(Atari|Amstrad|Commodore|DOS|Fairchild|Magnavox|Mattel|Phill?ips|ScummVM|Sharp|Sinclair|Thomson|Uzebox)|MSX|NEC - PC-/
/** `CORE SYSTEM` of the cores that also draw a border or the overscan. */
const WITH_BORDER = /^(mesen|bluemsx) |^(mgba|sameboy|vbam|bsnes\w*|mesen-s) .*Game Boy( Color)?$/
/** Three times the rows of a television keep uneven pixels from showing. */
const TELEVISION = { widthPixels: 960, heightPixels: 720 }
/** `bench:sessions` measures this size. The requests of larger systems are estimates. */
const GAME_BOY_PIXELS = 320 * 288
/** Their emulators need several times the CPU of the other 2D systems. */
const DEMANDING = /Nintendo DS|32X|^bsnes|^mesen/

export interface RomRoom {
  display: NestriRoomSpec['display']
  /** For `resources.requests` on a cluster without GPUs. */
  requests: { cpu: string; memory: string }
}

/**
 * Undefined for 3D systems and unknown ones, which keep the defaults of a room.
 * @param system libretro's name, such as `Nintendo - Game Boy`
 * @param core such as `gambatte`
 */
export function romRoom(system: string, core: string): RomRoom | undefined {
  const { display } = NESTRI_ROOM_DEFAULT_SPEC
  const emulator = `${core} ${system}`
  const grid = PIXEL_GRIDS.find(([names]) => names.test(system))
  if (grid === undefined && !WITHOUT_GRID.test(system)) return undefined
  const large = { cpu: '1500m', memory: '1Gi' }
  if (grid === undefined || WITH_BORDER.test(emulator))
    return { display: { ...display, ...TELEVISION }, requests: large }
  const [, widthPixels, heightPixels, aspectRatio] = grid
  return {
    display: { ...display, widthPixels, heightPixels, pixelArt: true, ...(aspectRatio && { aspectRatio }) },
    requests: DEMANDING.test(emulator)
      ? large
      : { cpu: widthPixels * heightPixels <= GAME_BOY_PIXELS ? '500m' : '750m', memory: '512Mi' },
  }
}
