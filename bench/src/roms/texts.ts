// SPDX-License-Identifier: Apache-2.0
// What the pages say about `npm run bench:roms`.

import type { BenchText, Headline } from '../markdown.ts'

export const ROMS_HEADLINES: readonly Headline[] = [
  { bench: 'roms', row: 'key ours', label: 'From a key press until the browser has the picture' },
  { bench: 'roms', row: 'key no-run-ahead', label: 'The same without run-ahead' },
  { bench: 'roms', row: 'key plain', label: 'The same in RetroArch alone, until its X server has the picture' },
  { bench: 'roms', row: 'refresh-wait ours', label: 'A streamed frame then waits for the screen’s refresh' },
]

export const ROMS_TEXT: BenchText = {
  bench: 'roms',
  title: 'A streamed ROM',
  command: 'npm run bench:roms',
  about: `Chromium plays a Game Boy ROM that a library has found. The ROM scrolls, hums, and shows a button one frame after
reading it. Sessions with and without run-ahead take turns. So does \`plain\`: RetroArch with its
default settings on a local X server, without streaming. The CPU draws its OpenGL. RetroArch can use run-ahead too, and
then answers a frame sooner. \`hand-written\` is the same ROM in a room file without a library, on a desktop of 320x288.`,
  showsSpread: true,
  rows: {
    key: 'From a key press until the browser has the picture. For `plain`, until the X server has it.',
    'refresh-wait': 'A frame’s mean wait from then until the page’s screen refreshes.',
    'off-pace': 'Frames that are captured more than 2.5 ms sooner or later than the usual time after the last one.',
    cpu: 'The whole session, with game, desktop and sound server.',
    memory: 'The same, as proportional set size.',
    ratio: 'One side divided by the other, in each round.',
  },
}
