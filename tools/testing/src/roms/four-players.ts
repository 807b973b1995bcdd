// SPDX-License-Identifier: Apache-2.0
// Cartridges for four, which read players 3 and 4 from the console's multitap. Each player's D-pad moves a figure of
// their own colour by a pixel in each frame.

import { assemble } from './machine-code.ts'
import { nesRom } from './nes-rom.ts'

/** For NES and SNES. Bytes 0 to 3 have the players' buttons, 0x10 to 0x13 their columns, and the next four their rows. */
const PLACE_FIGURES = 'a940 8510 8511 8512 8513 a928 8514 a950 8515 a978 8516 a9a0 8517'
const MOVE_FIGURES = 'a203 5600 9002 f610 5600 9002 d610 5600 9002 f614 5600 9002 d614 ca 10e5'

/** The contents of a `.sfc` file, for a multitap in port 2. */
export function fourPlayersSnesRom(): Buffer {
  const colour = (entry: string, low: string, high: string): string =>
    `a9${entry} 8d2121 a9${low} 8d2221 a9${high} 8d2221`
  const start = assemble(
    '78 a98f 8d0021 9c0042 9c0b42 9c0c42', // blank the screen, and switch interrupts and DMA off
    '9c0521 9c0621 9c2521 9c2d21 9c2e21 9c3021 9c3121 9c3321 a910 8d2c21 a960 8d0121', // only sprites, of 16x16
    'a980 8d1521 9c1621 9c1721 a9ff a200 8d1821 8d1921 8d1821 8d1921 ca d0f1', // solid tiles
    colour('00', '00', '00'),
    colour('8f', '1f', '00'),
    colour('9f', 'e0', '03'),
    colour('af', '00', '7c'),
    colour('bf', '1f', '7c'),
    '9c0221 9c0321 a9f0 a200 8d0421 8d0421 ca d0f7 a220 9c0421 ca d0fa', // hide all sprites
    PLACE_FIGURES,
    'a90f 8d0021', // show the screen
  )
  const frame = assemble(
    'ad1242 30fb ad1242 10fb', // wait for the vertical blank
    '9c0221 9c0321 a200 b510 8d0421 b514 8d0421 9c0421 8a 0a 8d0421 e8 e004 d0e9', // draw
    'a9ff 8d0142 a901 8d1640 9c1640', // latch the controllers
    'a008 ad1640 4a 2600 ad1740 4a 2601 4a 2602 88 d0ee', // read players 1 to 3
    'a97f 8d0142 a008 ad1740 4a 2603 88 d0f7', // select the multitap's second pair, and read player 4
    MOVE_FIGURES,
    `4c${start.length.toString(16)}80`,
  )
  const rom = Buffer.alloc(128 * 1024)
  Buffer.concat([start, frame]).copy(rom)
  rom.write('FOUR PLAYERS'.padEnd(21), 0x7fc0)
  assemble('20 00 07 00 01 00 00 ffff 0000').copy(rom, 0x7fd5) // LoROM, NTSC, and a checksum to be filled in
  rom.writeUInt16LE(0x8000, 0x7ffc)
  const sum = rom.reduce((all, byte) => all + byte, 0) & 0xffff
  rom.writeUInt16LE(sum ^ 0xffff, 0x7fdc)
  rom.writeUInt16LE(sum, 0x7fde)
  return rom
}

/** The contents of a `.nes` file, for a Four Score. */
export function fourPlayersNesRom(): Buffer {
  return nesRom({
    colours: ['16', '2a', '12', '24'],
    setUp: [PLACE_FIGURES],
    eachFrame: [
      'a902 8d1440 a901 8d1640 a900 8d1640', // each frame: copy the sprites, and latch the controllers
      'a008 ad1640 4a 2600 ad1740 4a 2601 88 d0f1', // read players 1 and 2
      'a008 ad1640 4a 2602 ad1740 4a 2603 88 d0f1', // without a Four Score, all further bits are set, so nothing moves
      MOVE_FIGURES,
      'a203 8a 0a 0a a8 b514 990002 a902 990102 8a 990202 b510 990302 ca 10e6 40', // draw
    ],
  })
}

/** The contents of a `.gen` file, for a Team Player in port 1. Its figures move only to the right. */
export function fourPlayersMegaDriveRom(): Buffer {
  const hex = (word: number): string => word.toString(16).padStart(4, '0')
  const control = (...words: number[]): string => words.map((word) => `33fc ${hex(word)} 00c00004`).join('')
  const data = (...words: number[]): string => words.map((word) => `33fc ${hex(word)} 00c00000`).join('')
  const each = (of: (player: number) => string): string => [0, 1, 2, 3].map(of).join('')
  const signal = (lines: string): string => `13fc 00${lines} 00a10003`
  const nextByte = signal('20') + signal('00')
  const start = assemble(
    control(0x8004, 0x8144, 0x8230, 0x8407, 0x8578, 0x8c81, 0x8d3f, 0x8f02), // 320x224, with sprites at 0xf000
    control(0x4020, 0) + data(0x1111).repeat(16), // a solid tile
    each((player) => control(0xc002 + 32 * player, 0) + data([0x00e, 0x0e0, 0xe00, 0xe0e][player] ?? 0)),
    each((player) => `${hex(0x303c + 0x200 * player)} 00c0`), // d0 to d3 have the columns
    '13fc 0060 00a10009', // drive two lines of the port
  )
  const move = [
    signal('60') + nextByte.repeat(3), // skip the adapter's header
    each((player) => `${nextByte} 0839 0003 00a10003 6602 524${player}`), // move right
  ]
  const draw = [
    control(0x7000, 3),
    each((player) => `${data(168 + 40 * player, (player + 1) % 4, (player << 13) | 1)} 33c${player} 00c00000`),
  ]
  const frame = assemble(
    '3e39 00c00004 0807 0003 66f4 3e39 00c00004 0807 0003 67f4', // wait for the vertical blank
    ...move,
    ...draw,
    `4ef9 0000 ${hex(0x200 + start.length)}`,
  )
  const rom = Buffer.alloc(128 * 1024)
  assemble('00fffe00 00000200').copy(rom)
  rom.write('SEGA MEGA DRIVE '.padEnd(0xf0).concat('U  '), 0x100)
  Buffer.concat([start, frame]).copy(rom, 0x200)
  return rom
}
