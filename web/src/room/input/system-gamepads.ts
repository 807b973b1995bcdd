// SPDX-License-Identifier: Apache-2.0
// The buttons of each emulated system, and where its preferred libretro core reads them (docs.libretro.com). The
// RetroPad's B, A, Y and X are south, east, west and north. Pure.

import type { Control } from './gamepad-layout.ts'

/** Labels by control, from left to right and top to bottom. */
export type Labels = Readonly<Partial<Record<Control, string>>>

export interface SystemGamepad {
  face: Labels
  leftTop: Labels
  rightTop: Labels
  middle: Labels
  sticks: 0 | 1 | 2
  /** Games move by the left stick, so that gets the best place. */
  prefersStick?: true
  /** The system has a keyboard of its own. */
  isComputer?: true
}

const START = { start: 'Start' }
const NES: SystemGamepad = {
  face: { south: 'B', east: 'A' },
  leftTop: {},
  rightTop: {},
  middle: { back: 'Select', start: 'Start' },
  sticks: 0,
}
const ADVANCE: SystemGamepad = { ...NES, leftTop: { leftShoulder: 'L' }, rightTop: { rightShoulder: 'R' } }
const SNES: SystemGamepad = { ...ADVANCE, face: { north: 'X', west: 'Y', east: 'A', south: 'B' } }
const RETROPAD: SystemGamepad = {
  ...SNES,
  leftTop: { leftShoulder: 'L1', leftTrigger: 'L2' },
  rightTop: { rightTrigger: 'R2', rightShoulder: 'R1' },
  sticks: 2,
}
const XBOX: SystemGamepad = {
  face: { north: 'Y', west: 'X', east: 'B', south: 'A' },
  leftTop: { leftShoulder: 'LB', leftTrigger: 'LT' },
  rightTop: { rightTrigger: 'RT', rightShoulder: 'RB' },
  middle: { back: 'Back', start: 'Start' },
  sticks: 2,
  prefersStick: true,
}
const MEGA_DRIVE: SystemGamepad = {
  ...NES,
  face: { leftShoulder: 'X', north: 'Y', rightShoulder: 'Z', west: 'A', south: 'B', east: 'C' },
  middle: { back: 'Mode', start: 'Start' },
}
const PC_ENGINE: SystemGamepad = { ...NES, face: { south: 'II', east: 'I' }, middle: { back: 'Select', start: 'Run' } }
const PLAYSTATION: SystemGamepad = { ...RETROPAD, face: { north: '△', west: '□', east: '○', south: '✕' } }
const NEO_GEO_POCKET: SystemGamepad = { ...NES, face: { south: 'A', east: 'B' }, middle: { start: 'Option' } }
const WONDERSWAN: SystemGamepad = {
  ...NES,
  leftTop: { leftShoulder: 'Y4', leftTrigger: 'Y3' },
  rightTop: { rightTrigger: 'Y1', rightShoulder: 'Y2' },
  middle: { back: 'Rotate', start: 'Start' },
}
const COMMODORE: SystemGamepad = { ...NES, face: { south: 'Fire' }, middle: { back: 'Keys' }, isComputer: true }

/** By the names of packages/collections. */
export const SYSTEM_GAMEPADS: ReadonlyMap<string, SystemGamepad> = new Map(
  Object.entries<SystemGamepad>({
    NES,
    'Famicom Disk System': { ...NES, leftTop: { leftShoulder: 'Side' }, rightTop: { rightShoulder: 'Eject' } },
    SNES,
    'Game Boy': NES,
    'Game Boy Color': NES,
    'Game Boy Advance': ADVANCE,
    // The right stick is its four C buttons.
    'Nintendo 64': {
      ...XBOX,
      face: { west: 'B', south: 'A' },
      leftTop: { leftShoulder: 'L' },
      rightTop: { leftTrigger: 'Z', rightShoulder: 'R' },
      middle: START,
    },
    'Nintendo DS': SNES,
    'Nintendo 3DS': {
      ...RETROPAD,
      leftTop: { leftShoulder: 'L', leftTrigger: 'ZL' },
      rightTop: { rightTrigger: 'ZR', rightShoulder: 'R' },
      prefersStick: true,
    },
    GameCube: {
      ...XBOX,
      face: SNES.face,
      leftTop: { leftTrigger: 'L' },
      rightTop: { rightShoulder: 'Z', rightTrigger: 'R' },
      middle: START,
    },
    'Mega Drive': MEGA_DRIVE,
    'Mega-CD': MEGA_DRIVE,
    '32X': MEGA_DRIVE,
    'Master System': { ...NES, face: { south: '1', east: '2' }, middle: { start: 'Pause' } },
    'Game Gear': { ...NES, face: { south: '1', east: '2' }, middle: START },
    Dreamcast: { ...XBOX, leftTop: { leftTrigger: 'L' }, rightTop: { rightTrigger: 'R' }, middle: START, sticks: 1 },
    'PC Engine': PC_ENGINE,
    'PC Engine CD': PC_ENGINE,
    SuperGrafx: PC_ENGINE,
    PlayStation: PLAYSTATION,
    'PlayStation 2': { ...PLAYSTATION, prefersStick: true },
    PSP: { ...ADVANCE, face: PLAYSTATION.face, sticks: 1 },
    'Atari 2600': { ...NES, face: { south: 'Fire' }, middle: { back: 'Select', start: 'Reset' } },
    'Neo Geo Pocket': NEO_GEO_POCKET,
    'Neo Geo Pocket Color': NEO_GEO_POCKET,
    WonderSwan: WONDERSWAN,
    'WonderSwan Color': WONDERSWAN,
    'Pico-8': { ...NES, face: { south: 'O', east: 'X' }, middle: { start: 'Pause' } },
    'Commodore 64': COMMODORE,
    Amiga: { ...COMMODORE, face: { south: 'Fire', east: 'Fire 2' } },
    // Each cabinet has its own names, so these are the RetroPad's.
    Arcade: {
      ...NES,
      face: { west: 'Y', north: 'X', leftShoulder: 'L', south: 'B', east: 'A', rightShoulder: 'R' },
      middle: { back: 'Coin', start: 'Start' },
    },
  }),
)

/** An Xbox gamepad without a system. An unknown system gets the whole RetroPad, and may be a computer. */
export function gamepadOf(system: string | undefined): SystemGamepad {
  return system === undefined ? XBOX : (SYSTEM_GAMEPADS.get(system) ?? { ...RETROPAD, isComputer: true })
}

export function labelled(labels: Labels): [control: Control, label: string][] {
  return Object.entries(labels) as [Control, string][]
}
