// SPDX-License-Identifier: Apache-2.0
// A Game Boy program that waits for a button, and then writes one byte into its battery memory.

/** The first byte of the save after the press. */
export const SAVED_PRESS = 'B'

export function pressRom(): Buffer {
  const rom = Buffer.alloc(32_768)
  rom.write('00c35001ceed6666cc0d000b', 0x100, 'hex')
  rom.write('PRESS', 0x134)
  // A cartridge with 8 KiB of RAM and a battery.
  rom.set([3, 0, 2], 0x147)
  rom[0x14d] = rom.subarray(0x134, 0x14d).reduce((sum, byte) => sum - byte - 1, 0) & 0xff
  rom.write('f33e0aea0000afe0473e91e0403e10e000f000f0002fe60f28f33effe0473e42ea00a018fe', 0x150, 'hex')
  return rom
}
