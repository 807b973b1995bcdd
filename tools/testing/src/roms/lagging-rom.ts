// SPDX-License-Identifier: Apache-2.0
// A Game Boy cartridge that shows a button one frame after reading it, as most games do.

import { assemble, scrollingRom } from './machine-code.ts'

const WAIT_FOR_BLANK = 'f044 fe90 20fa'

const MARK = 'KEYS'

/** The button of each frame so far, from the battery save or from any file that holds it: 1 if it was held. */
export function pressesIn(file: Buffer): number[] {
  const from = file.indexOf(MARK) + MARK.length
  if (from < MARK.length) throw new Error('the file holds no battery save')
  return [...file.subarray(from, file.indexOf(0xff, from))]
}

/** It hums, and is black while right on the D-pad is held. Its battery save lists the button for two minutes. */
export function laggingRom(): Buffer {
  const start = assemble(
    'f3 3e0a ea0000 2100a0', // switch the battery memory on
    ...[...Buffer.from(MARK)].map((letter) => `3e${letter.toString(16)} 22`),
    '3e80 e026 3e77 e024 3eff e025 3e80 e011 3ef0 e012 3e00 e013 3e87 e014', // hum
    '3e91 e040 0600', // show the screen
  )
  const frame = assemble(
    WAIT_FOR_BLANK,
    '78 b7 3e00 2802 3eff e047', // show what the last frame has read
    '3e20 e000 f000 f000 2f e601 47', // read the button
    '7c febf 2802 78 22', // list it
    'f044 fe90 28fa c3 0000',
  )
  frame.writeUInt16LE(0x150 + start.length, frame.length - 2)
  const rom = Buffer.alloc(32_768).fill('00c35001', 0x100, 0x104, 'hex').fill('030002', 0x147, 0x14a, 'hex')
  Buffer.concat([start, frame]).copy(rom, 0x150)
  return rom
}

/** The same without a battery, for benches: it scrolls and hums, and is black while A is held. */
export function scrollingLaggingRom(): Buffer {
  const start = assemble(
    `f3 ${WAIT_FOR_BLANK} af e040`, // disable interrupts and the display
    '210080 7d ac 0f ad 22 7c fe9c 20f6', // fill tiles and map with a pattern
    '3e80 e026 3e77 e024 3eff e025 3e80 e011 3e10 e012 3e00 e013 3e87 e014', // hum
    '3ee4 e047 3e91 e040 0600', // show the screen
  )
  const frame = assemble(
    `${WAIT_FOR_BLANK} f043 3c e043`, // scroll
    '78 b7 3ee4 2802 3eff e047', // show what the last frame has read
    '3e10 e000 f000 f000 2f e601 47', // read the button
    'f044 fe90 28fa c3 0000',
  )
  frame.writeUInt16LE(0x150 + start.length, frame.length - 2)
  const rom = scrollingRom()
  Buffer.concat([start, frame]).copy(rom, 0x150)
  return rom
}
