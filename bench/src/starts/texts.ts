// SPDX-License-Identifier: Apache-2.0
// What the pages say about `npm run bench:starts`.

import type { BenchText, Headline } from '../markdown.ts'

const ROWS = { play: 'From Play to the first frame in which the game moves. The home exists.' }

export const STARTS_HEADLINES: readonly Headline[] = ['starts', 'starts-cluster'].flatMap((bench) => [
  { bench, row: 'play rom', label: 'From Play to the first moving frame of a ROM' },
  { bench, row: 'play doom', label: 'The same for Doom' },
])

export const STARTS_TEXTS: readonly BenchText[] = [
  {
    bench: 'starts',
    title: 'Play on one machine',
    command: 'npm run bench:starts',
    about: `Chromium starts a Game Boy ROM and Doom in a library on one machine. The brackets show the fastest and the
slowest start.`,
    showsSpread: true,
    rows: ROWS,
  },
  {
    bench: 'starts-cluster',
    title: 'Play on a cluster',
    command: 'sudo npm run bench:starts -- --only cluster',
    about: `The same games on the cluster of \`npm run up\`. The images are on the node.`,
    showsSpread: true,
    rows: ROWS,
  },
  {
    bench: 'starts-gpu',
    title: 'Play on a GPU',
    command: 'sudo npm run bench:starts -- --only gpu',
    about: `The same games on one machine with NVIDIA's test driver, once the card's verdict is stored. The CPU draws them.`,
    showsSpread: true,
    rows: ROWS,
  },
]
