// SPDX-License-Identifier: Apache-2.0
// A NES cartridge for two: player 1's D-pad moves a red block and player 2's a green one, by a pixel in each frame.
// Tests read from decoded video which block an input moves.

import { waitFor } from '@nestri/runtime'
import { nesRom } from '@nestri/testing/roms'
import type { Page } from 'playwright-core'
import { inboundStats } from '../browser.ts'

/** The cartridges of four-players.ts also have the last two. */
export type Block = 'red' | 'green' | 'blue' | 'magenta'
/** The top left corner of each block, on a screen of 256x240. Blocks wrap around at the edges. */
export type Blocks = Record<Block, { x: number; y: number }>

/** More than the encoder blurs an edge. */
const MOVED_PX = 3
const STILL_MS = 250
const STILL_FRAMES = 8
const DEADLINE_MS = 20_000
const TWO_BLOCKS: readonly Block[] = ['red', 'green']

/** The contents of a `.nes` file. Without a battery save, a reset puts both blocks back at their start. */
export function twoBlocksRom(): Buffer {
  return nesRom({
    colours: ['16', '2a'],
    setUp: [
      'a95a 8d0003 a9a0 8d0103 a950 8d0203 a990 8d0303', // start in different rows, so that neither hides the other
      'a902 8d0102 8d0502 a900 8d0202 a901 8d0602', // tiles and palettes
    ],
    eachFrame: [
      'a901 8d1640 a900 8d1640 a201', // each frame: latch the controllers
      'a008 bd1640 4a 2600 88 d0f7', // read one
      '4600 9003 fe0003 4600 9003 de0003 4600 9003 fe0203 4600 9003 de0203', // right, left, down, up
      'ca 10d6', // the other one
      'ad0003 8d0302 ad0103 8d0702 ad0203 8d0002 ad0303 8d0402 a902 8d1440 40', // draw
    ],
  })
}

/** Runs in the page. One block may be missing, because it can stand at the very edge. */
function findBlocks(): Blocks | undefined {
  const [width, height] = [256, 240]
  const video = document.querySelector('video')
  const context = Object.assign(document.createElement('canvas'), { width, height }).getContext('2d', {
    willReadFrequently: true,
  })
  if (video === null || video.readyState < 2 || context === null) return undefined
  context.drawImage(video, 0, 0, width, height)
  const { data } = context.getImageData(0, 0, width, height)
  const find = (lead: (red: number, green: number, blue: number) => number): Blocks[Block] => {
    const corner = { x: width, y: height }
    for (let at = 0; at < data.length; at += 4) {
      if (lead(data[at] ?? 0, data[at + 1] ?? 0, data[at + 2] ?? 0) < 70) continue
      corner.x = Math.min(corner.x, (at / 4) % width)
      corner.y = Math.min(corner.y, Math.floor(at / 4 / width))
    }
    return corner
  }
  const blocks = {
    red: find((r, g, b) => r - Math.max(g, b)),
    green: find((r, g, b) => g - Math.max(r, b)),
    blue: find((r, g, b) => b - Math.max(r, g)),
    magenta: find((r, g, b) => Math.min(r, b) - g),
  }
  return blocks.red.x === width && blocks.green.x === width ? undefined : blocks
}

/** Where the blocks are in the page's video. Waits until it shows the cartridge. */
export async function blocksOf(screen: Page): Promise<Blocks> {
  return await waitFor(async () => await screen.evaluate(findBlocks), { what: 'the blocks', deadlineMs: DEADLINE_MS })
}

/** The blocks whose positions differ. */
export function movedBetween(before: Blocks, after: Blocks, among: readonly Block[] = TWO_BLOCKS): Block[] {
  const distance = (block: Block): number =>
    Math.hypot(after[block].x - before[block].x, after[block].y - before[block].y)
  return among.filter((block) => distance(block) > MOVED_PX)
}

/** Where the blocks are once they stand still. */
export async function restingBlocks(screen: Page, among: readonly Block[] = TWO_BLOCKS): Promise<Blocks> {
  const frames = async (): Promise<number> => (await inboundStats(screen))?.framesDecoded ?? 0
  const resting = async (): Promise<Blocks | undefined> => {
    const before = await blocksOf(screen)
    const first = await frames()
    await screen.waitForTimeout(STILL_MS)
    // On a busy machine, the video itself may have stood still.
    await waitFor(async () => Math.abs((await frames()) - first) >= STILL_FRAMES, {
      what: 'frames',
      deadlineMs: DEADLINE_MS,
    })
    const after = await blocksOf(screen)
    return movedBetween(before, after, among).length === 0 ? after : undefined
  }
  return await waitFor(resting, { what: 'resting blocks', deadlineMs: DEADLINE_MS })
}

/** Holds a direction until a block moves on `screen`, and returns all that moved: none if `withinMs` passes first. */
export async function blocksMovedBy(
  screen: Page,
  hold: (isDown: boolean) => unknown,
  withinMs: number = DEADLINE_MS,
  among: readonly Block[] = TWO_BLOCKS,
): Promise<Block[]> {
  const before = await restingBlocks(screen, among)
  const endMs = performance.now() + withinMs
  let moved: Block[] = []
  await hold(true)
  while (moved.length === 0 && performance.now() < endMs) {
    await screen.waitForTimeout(30)
    moved = movedBetween(before, await blocksOf(screen), among)
  }
  await hold(false)
  return [...new Set([...moved, ...movedBetween(before, await restingBlocks(screen, among), among)])]
}
