// SPDX-License-Identifier: Apache-2.0
// Unmodified programs of Debian, each with only the settings that a real gamepad needs too. docs/games.md lists them.

import type { Control, Reaction } from './game-picture.ts'
import { dosProgram, gameBoyRom } from './game-roms.ts'

export interface PlayedGame extends Reaction {
  name: string
  /** How it finds gamepads. */
  stack: string
  packages: readonly string[]
  /** It starts in the folder that `copyGames` fills. */
  command: readonly string[]
  /** Files to create in its home folder, which `~` stands for in `command`. */
  files?: Readonly<Record<string, string | Buffer>>
  /** A folder that it creates in the home that getpwuid names, because it ignores HOME. */
  leaves?: string
  /** Whether it runs without `--long`. Then `testPackages` must have its packages. */
  isQuick?: boolean
}

const A: Control = { button: 0 }
const START: Control = { button: 9 }
const ENTER: Control = { key: 'Enter' }

const RETROARCH_PROFILE = `input_driver = "udev"
input_device = "Microsoft X-Box 360 pad"
input_vendor_id = "1118"
input_product_id = "654"
input_b_btn = "0"
`

export const PLAYED_GAMES: readonly PlayedGame[] = [
  {
    name: 'RetroArch',
    stack: 'libudev',
    packages: ['retroarch', 'libretro-gambatte'],
    command: ['retroarch', '--libretro', 'gambatte', '~/press.gb'],
    files: { 'press.gb': gameBoyRom(), '.config/retroarch/autoconfig/udev/xbox360.cfg': RETROARCH_PROFILE },
    press: A,
    isQuick: true,
  },
  {
    name: 'DOSBox',
    stack: 'SDL 1.2',
    packages: ['dosbox'],
    command: ['dosbox', '~/PRESS.COM'],
    files: { 'PRESS.COM': dosProgram() },
    press: A,
    isQuick: true,
  },
  {
    name: 'Mednafen',
    stack: 'sysfs',
    packages: ['mednafen'],
    command: [
      'mednafen',
      '-gb.input.builtin.gamepad.a',
      'joystick 0x0003045e028e01100008000b00000000 button_0',
      '~/press.gb',
    ],
    files: { 'press.gb': gameBoyRom() },
    press: A,
    isQuick: true,
  },
  {
    name: 'Extreme Tux Racer',
    stack: 'SFML',
    packages: ['extremetuxracer'],
    command: ['etr'],
    leaves: '.etr',
    // Its menus take only keys. In a race, Y fills the jump gauge.
    advance: ENTER,
    press: { button: 3 },
    area: [0.86, 0.78, 0.11, 0.06],
    share: 0.4,
  },
  {
    name: 'SuperTux',
    stack: 'SDL 2',
    packages: ['supertux'],
    command: ['supertux2', '/usr/share/games/supertux2/levels/world1/welcome_antarctica.stl'],
    advance: A,
    press: START,
    back: A,
  },
  {
    name: 'Minetest',
    stack: 'Irrlicht',
    packages: ['minetest'],
    command: ['minetest', '--go', '--world', '~/world', '--gameid', 'minetest_game'],
    files: { '.minetest/minetest.conf': 'enable_joysticks = true\n', 'world/world.mt': 'gameid = minetest_game\n' },
    // The right stick turns the camera.
    press: { axis: 2, to: 1 },
    back: 'never',
    share: 0.1,
  },
  { name: 'a LÖVE game', stack: 'SDL 2', packages: ['love'], command: ['love', 'love-gamepad'], press: A },
  {
    name: 'a Godot game',
    stack: 'evdev',
    packages: ['godot3-runner'],
    command: ['godot3-runner', '--path', 'godot-gamepad'],
    press: A,
  },
  {
    name: 'a Wine program that needs a file beside itself',
    stack: 'XInput',
    packages: ['wine', 'wine64'],
    command: ['wine', 'xinput.exe'],
    press: A,
  },
  {
    name: 'an HTML5 game in Chromium',
    stack: 'libudev by dlopen',
    packages: ['chromium'],
    command: [
      'chromium',
      '--no-sandbox',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--kiosk',
      'gamepad.html',
    ],
    press: A,
  },
  {
    name: 'Alex the Allegator 4',
    stack: 'Allegro 4',
    packages: ['alex4'],
    command: ['alex4'],
    advance: ENTER,
    // Alex jumps into the empty place above him.
    press: A,
    area: [0.1, 0.42, 0.1, 0.18],
    share: 0.1,
  },
  {
    name: 'Pax Britannica',
    stack: 'GLFW',
    packages: ['pax-britannica'],
    command: ['pax-britannica'],
    // The first player's ship lights up.
    press: A,
    back: 'never',
    times: 1,
    area: [0.18, 0.38, 0.11, 0.25],
  },
  {
    name: 'Quadrapassel',
    stack: 'libmanette',
    packages: ['quadrapassel'],
    command: ['quadrapassel'],
    // A click on the large button begins a round. Start pauses it, and the word Paused appears.
    advance: { click: [0.82, 0.86] },
    press: START,
    back: START,
    area: [0.18, 0.5, 0.31, 0.1],
    share: 0.2,
  },
  {
    name: 'Stormbaan Coureur',
    stack: 'GLUT, keys',
    packages: ['stormbaancoureur'],
    command: ['stormbaancoureur'],
    // It opens the gamepad, but its list of models lacks this one. A race replaces the title's plain corner.
    press: ENTER,
    back: 'never',
    times: 1,
    area: [0.8, 0.7, 0.2, 0.3],
  },
  {
    name: 'Trophy',
    stack: 'ClanLib, keys',
    packages: ['trophy'],
    command: ['trophy'],
    // The second press opens a dialog that shows a car.
    press: { tap: 'Enter' },
    back: 'never',
    times: 1,
    area: [0.63, 0.5, 0.14, 0.15],
    share: 0.1,
  },
]
