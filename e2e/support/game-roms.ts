// SPDX-License-Identifier: Apache-2.0
// Programs for emulators, in machine code. Each shows a light screen, and a dark one while a button is held.

function assemble(...instructions: string[]): Buffer {
  return Buffer.from(instructions.join('').replaceAll(' ', ''), 'hex')
}

/** A Game Boy cartridge that reacts to A, B, Start and Select. */
export function gameBoyRom(): Buffer {
  const rom = Buffer.alloc(32 * 1024)
  // Jumps to 0x150. Emulators recognize a cartridge by the eight bytes that follow.
  assemble('00 c35001', 'ceed6666cc0d000b').copy(rom, 0x100)
  rom.write('PRESS', 0x134)
  rom[0x14d] = rom.subarray(0x134, 0x14d).reduce((checksum, byte) => checksum - byte - 1, 0) & 0xff
  assemble(
    'f3 3e91 e040', // disable interrupts, enable the display
    '3e10 e000 f000 f000', // read the buttons
    '2f e60f 2802 3eff', // a = 0xff if one is held, else 0
    'e047', // make that the palette
    '18ed', // read again
  ).copy(rom, 0x150)
  return rom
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
