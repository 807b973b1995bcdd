// SPDX-License-Identifier: Apache-2.0
// Programs for emulators, in machine code. Those that react show a light screen, and a dark one while a button is held.

function assemble(...instructions: string[]): Buffer {
  return Buffer.from(instructions.join('').replaceAll(' ', ''), 'hex')
}

function cartridge(title: string, ...instructions: string[]): Buffer {
  const rom = Buffer.alloc(32 * 1024)
  // Jumps to 0x150. Emulators recognize a cartridge by the eight bytes that follow.
  assemble('00 c35001', 'ceed6666cc0d000b').copy(rom, 0x100)
  rom.write(title, 0x134)
  rom[0x14d] = rom.subarray(0x134, 0x14d).reduce((checksum, byte) => checksum - byte - 1, 0) & 0xff
  assemble(...instructions).copy(rom, 0x150)
  return rom
}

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
