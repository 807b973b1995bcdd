// SPDX-License-Identifier: Apache-2.0
// Programs for emulators, in machine code. Those that react show a light screen, and a dark one while a button is held.

import { assemble, cartridge } from '@nestri/testing/roms'

export { assemble, scrollingRom } from '@nestri/testing/roms'

/** A Game Boy cartridge that reacts to A, B, Start and Select. */
export function gameBoyRom(): Buffer {
  return cartridge(
    'PRESS',
    'f3 3e91 e040', // disable interrupts, enable the display
    '3e10 e000 f000 f000', // read the buttons
    '2f e60f 2802 3eff', // a = 0xff if one is held, else 0
    'e047', // make that the palette
    '18ed', // read again
  )
}

/** A Game Boy cartridge without a battery, whose screen moves while a button is held. Only a state keeps its position. */
export function walkingRom(): Buffer {
  const awaitBlank = 'f044 fe90 20fa'
  return cartridge(
    'WALK',
    `f3 ${awaitBlank} af e040`, // disable interrupts and the display
    '210080 3eff 0610 22 05 20fc af 0610 22 05 20fc', // a dark tile, and a light one
    '210098 7d e61f fe07 3e00 3801 3c 22 7c fe9c 20f0', // a dark bar on the left of the map
    '3ee4 e047 3e91 e040', // set the palette, enable the display
    `${awaitBlank} 3e10 e000 f000 f000 2f e60f`, // read the buttons
    '2805 f043 3d e043', // if one is held, scroll
    'f044 fe90 28fa 18e0', // wait for the next line, and repeat
  )
}

/** A .COM program for DOS that reacts to the joystick's first button. */
export function dosProgram(): Buffer {
  return assemble(
    'b81300 cd10', // 320x200 with 256 colours
    'ba0102 ec', // read the game port
    '2410 d0e0 88c3', // bl = 0 if the button is held, else 32
    'bac803 30c0 ee 42', // select the background's palette entry
    '88d8 ee ee ee', // set its red, green and blue to bl
    'f4 ebe7', // wait for the timer, and read again
  )
}

/** A NES cartridge whose pixels are black and white by turns. */
export function nesChequerboard(): Buffer {
  const program = {
    awaitThreeFrames: `78${'2c022010fb'.repeat(3)}`,
    addressPalettes: 'a93f8d0620a9008d0620',
    fillWithBlackAndWhite: 'a210a90f8d0720a9308d0720cad0f3',
    resetScroll: 'a9008d06208d06208d05208d0520',
    showBackgroundForever: 'a90a8d0120d0fe',
  }
  const [header, code] = [Buffer.alloc(16), Buffer.alloc(16_384)]
  header.write('NES\x1a\x01\x01')
  code.write(Object.values(program).join(''), 'hex')
  code.write('00c0'.repeat(3), code.length - 6, 'hex')
  return Buffer.concat([header, code, Buffer.alloc(8_192, 'aa55'.repeat(4) + '00'.repeat(8), 'hex')])
}

/** A Game Boy cartridge that is light until a button is pressed. Its battery save keeps it grey from then on. */
export function rememberingRom(): Buffer {
  const rom = cartridge(
    'REMEMBER',
    'f3 3e0a ea0000 3e91 e040', // disable interrupts, enable the save's memory and the display
    '3e10 e000 f000 f000 2f e60f', // read the buttons
    '2805 3e42 ea00a0', // if one is held, save a mark
    'fa00a0 fe42 3e00 2001 3c 87 e047', // make the palette grey if the mark is there
    '18df', // repeat
  )
  // 8 KiB of RAM with a battery. The header's checksum falls by the sum of these bytes.
  rom.set([3, 0, 2], 0x147)
  rom[0x14d] = rom.readUInt8(0x14d) - 5
  return rom
}

/** A PC Engine card that shows a red screen. */
export function redPcEngineRom(): Buffer {
  const rom = Buffer.alloc(8_192)
  assemble(
    '78 d4 a9ff 5301', // disable interrupts, map the video chips
    '030a 1302 2302 030b 131f 2303 030c 1302 230f 030d 13ef 2300 030e 1303 2300', // 256x240
    '0305 1380 2300', // show the background
    'a938 8d0404 9c0504 80f6', // make every colour red
  ).copy(rom)
  rom.writeUInt16LE(0xe000, rom.length - 2)
  return rom
}

/** A PlayStation BIOS that shows a red screen, whatever the disc. */
export function redPlayStationBios(): Buffer {
  const send = (port: number, values: number[]): number[] =>
    values.flatMap((value) => [0x3c090000 + (value >>> 16), 0x35290000 + (value & 0xffff), 0xad090000 + port])
  const program = [
    0x3c081f80, // address the GPU
    ...send(0x1814, [0x08000001, 0x06c60260, 0x07040010, 0x03000000]), // show 320x240
    ...send(0x1810, [0x020000ff, 0, 0x01000200]), // fill it with red
    0x1000ffff, // stay here
  ]
  const bios = Buffer.alloc(512 * 1024)
  for (const [at, word] of program.entries()) bios.writeUInt32LE(word, at * 4)
  return bios
}

/** A MODE2/2352 track without files. Each sector is the descriptor of an empty ISO 9660 volume. */
export function blankTrack(sectors: number = 300): Buffer {
  const sector = Buffer.alloc(2_352)
  assemble('00 ffffffffffffffffffff 00', '000000 02').copy(sector)
  sector.write('\x01CD001', 24)
  let checksum = 0
  for (const byte of sector.subarray(16, 2_072)) {
    checksum ^= byte
    for (let bit = 0; bit < 8; bit++) checksum = (checksum >>> 1) ^ (checksum & 1 ? 0xd8018001 : 0)
  }
  sector.writeInt32LE(checksum, 2_072)
  return Buffer.alloc(sectors * sector.length, sector)
}
