// SPDX-License-Identifier: Apache-2.0
// What the pages say about `npm run bench:waits`.

import type { BenchText } from '../markdown.ts'

export const WAITS_TEXT: BenchText = {
  bench: 'waits',
  title: 'Commands and large libraries',
  command: 'npm run bench:waits',
  about: `\`nestri\` runs from a clone, without its check of the set-up, and with warm caches. Each game of a library
has a description. The cluster is a real control plane with operator, relay and portal, whose 10 nodes kwok
plays. With 1,000 games it also has 50 rooms. Its pods have no logs.`,
  showsSpread: true,
  rows: {
    push: '`nestri push` of a folder that a registry on loopback already has. The 200,000 files have 500 bytes each.',
    ratio: 'Today’s divided by that of 0.4.0, in each pair.',
    'first-covers': 'From opening the library with an empty cache, at 1080p, until a loaded cover has the focus.',
    status: '`nestri status`, from its start to its exit.',
    report: 'The same for `nestri report`.',
    'play-to-pod': 'From the page sending Play until the session’s pod exists.',
  },
}
