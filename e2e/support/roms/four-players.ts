// SPDX-License-Identifier: Apache-2.0
// Finds the figures of the cartridges for four (`@nestri/testing/roms`) in a page, and has such a game for the PlayStation.

import type { Page } from 'playwright-core'
import { blocksMovedBy } from '../library/two-blocks.ts'
import type { Block } from '../library/two-blocks.ts'
import { biosOf, GPU, IO, op, read, set, VALUE, wait, when, write } from './playstation-bios.ts'

/** Those of players 1 to 4. `blocksOf` finds them in a page's video. */
export const FIGURES: readonly Block[] = ['red', 'green', 'blue', 'magenta']

/** Holds a direction until a figure moves on `screen`, and returns all that moved: none if `withinMs` passes first. */
export async function figuresMovedBy(
  screen: Page,
  hold: (isDown: boolean) => unknown,
  withinMs?: number,
): Promise<Block[]> {
  return await blocksMovedBy(screen, hold, withinMs, FIGURES)
}

/** A PlayStation BIOS for a multitap in port 1, whatever the disc. Its figures move only to the right. */
export function fourPlayersBios(): Buffer {
  const port = { data: 0x1040, mode: 0x1048, control: 0x104a, baud: 0x104e }
  const [right, firstPlace] = [0x20, 16]
  const exchange = (byte: number): number[] => [...write('sb', port.data, byte), ...wait(0x400), ...read(port.data)]
  const rectangle = (colour: number, place: number, left: number, width: number): number[] => [
    ...write('sw', GPU.draw, 0x60000000 + colour),
    op('addiu', VALUE, place, left),
    op('sw', VALUE, IO, GPU.draw),
    ...write('sw', GPU.draw, 0x100000 + width),
  ]
  const colours = [0x0000ff, 0x00ff00, 0xff0000, 0xff00ff]
  const start = [
    ...write('sw', GPU.draw, 0xe1000400, 0xe3000000, 0xe403bd3f, 0xe5000000), // draw on the whole screen
    ...write('sh', port.mode, 0x0d),
    ...write('sh', port.baud, 0x88),
    ...colours.flatMap((_, player) => set(firstPlace + player, ((40 + 40 * player) << 16) + 64)),
  ]
  const loop = colours.flatMap((colour, player) => [
    ...write('sh', port.control, 0x10, 0x03),
    ...[player + 1, 0x42, 0, 0].flatMap(exchange), // the fourth answer has the D-pad
    op('andi', VALUE, VALUE, right),
    ...when('zero', [op('addiu', firstPlace + player, firstPlace + player, 1)]),
    ...rectangle(0, firstPlace + player, -1, 1),
    ...rectangle(colour, firstPlace + player, 0, 16),
    ...wait(0x4000),
  ])
  return biosOf(start, loop)
}
