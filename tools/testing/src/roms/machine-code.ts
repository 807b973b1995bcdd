// SPDX-License-Identifier: Apache-2.0
// Makes cartridges from machine code.

/** Machine code from hexadecimal digits, which may have spaces between them. */
export function assemble(...instructions: string[]): Buffer {
  return Buffer.from(instructions.join('').replaceAll(' ', ''), 'hex')
}

/** A Game Boy cartridge that runs `instructions`. */
export function cartridge(title: string, ...instructions: string[]): Buffer {
  const rom = Buffer.alloc(32 * 1024)
  // Jumps to 0x150. Emulators recognize a cartridge by the eight bytes that follow.
  assemble('00 c35001', 'ceed6666cc0d000b').copy(rom, 0x100)
  rom.write(title, 0x134)
  rom[0x14d] = rom.subarray(0x134, 0x14d).reduce((checksum, byte) => checksum - byte - 1, 0) & 0xff
  assemble(...instructions).copy(rom, 0x150)
  return rom
}

/** A Game Boy cartridge whose whole screen moves by one pixel in each frame. */
export function scrollingRom(): Buffer {
  const awaitBlank = 'f044 fe90 20fa'
  return cartridge(
    'SCROLL',
    `f3 ${awaitBlank} af e040`, // disable interrupts and the display
    '210080 7d ac 0f ad 22 7c fe9c 20f6', // fill tiles and map with a pattern
    '3ee4 e047 3e91 e040', // set the palette, enable the display
    `${awaitBlank} f043 3c e043`, // scroll
    'f044 fe90 28fa 18ed', // wait for the next line, and repeat
  )
}
