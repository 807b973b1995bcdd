// SPDX-License-Identifier: Apache-2.0
// `npm run bench:starts`: how long Play and joining take, in turns with the releases that their targets name.

import { readOptions, wants } from '../options.ts'
import { runBench } from '../support/run-bench.ts'
import { withCluster } from '../support/with-cluster.ts'
import { measureJoining } from './joining.ts'
import { playOnCluster, playOnMachine } from './places.ts'

const DEFAULTS = { starts: 8, seconds: 1, warmUpSeconds: 1 }
const options = readOptions('starts', ['machine', 'join', 'cluster'], DEFAULTS, process.argv.slice(2))

// The cluster needs the images of a release, so it runs only by name, and has a report of its own.
if (options.only.includes('cluster')) {
  if (options.only.length > 1) throw new RangeError('--only cluster excludes the other parts')
  await runBench('starts-cluster', options, async () => await withCluster((suite) => playOnCluster(suite, options)))
} else {
  await runBench('starts', options, async (save) => {
    const rows = wants(options, 'machine') ? await playOnMachine(options) : []
    await save(rows)
    return wants(options, 'join') ? [...rows, ...(await measureJoining(options))] : rows
  })
}
