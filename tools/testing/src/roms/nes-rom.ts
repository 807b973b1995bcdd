// SPDX-License-Identifier: Apache-2.0
// What the NES test cartridges share: the start of the console, one solid tile, and the file's header.

import { assemble } from './machine-code.ts'

export interface NesProgram {
  /** The colour of each sprite palette, in hex. The background is black. */
  colours: readonly string[]
  /** Runs once, after all sprites are hidden. */
  setUp: readonly string[]
  eachFrame: readonly string[]
}

/** Returns the contents of a `.nes` file. The code is as `assemble` takes it. */
export function nesRom({ colours, setUp, eachFrame }: NesProgram): Buffer {
  const colour = (entry: string, value: string): string => `a93f 8d0620 a9${entry} 8d0620 a9${value} 8d0720`
  const program = Buffer.alloc(16_384)
  assemble(
    '78 a2ff 9a 2c0220 10fb 2c0220 10fb', // wait for the video chip
    colour('00', '0f'),
    ...colours.map((value, palette) => colour((0x11 + 4 * palette).toString(16), value)),
    'a200 a9ff 9d0002 e8 d0fa', // hide all sprites
    ...setUp,
    'a9a0 8d0020 a914 8d0120 18 90fe', // switch on, and idle
  ).copy(program)
  assemble(...eachFrame).copy(program, 0x100)
  assemble('00c1 00c0 00c0').copy(program, 0x3ffa)
  const tiles = Buffer.alloc(8_192).fill(0xff, 32, 40).fill(0xff, 48, 56)
  return Buffer.concat([assemble('4e45531a 01 01 00 00 0000000000000000'), program, tiles])
}
