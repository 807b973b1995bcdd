// SPDX-License-Identifier: Apache-2.0
// `npm run bench:waits`: how long people wait for the command `nestri` and for a library, with little data and with much.

import { readOptions, wants } from '../options.ts'
import type { Row } from '../report.ts'
import { runBench } from '../support/run-bench.ts'
import { measureCluster, measureMachine } from './libraries.ts'
import { measurePushes } from './push.ts'

const PARTS = { push: measurePushes, machine: measureMachine, cluster: measureCluster }
const DEFAULTS = { starts: 5, seconds: 1, warmUpSeconds: 0 }
const options = readOptions('waits', Object.keys(PARTS), DEFAULTS, process.argv.slice(2))

await runBench('waits', options, async (save) => {
  const rows: Row[] = []
  for (const [part, measure] of Object.entries(PARTS)) {
    if (wants(options, part)) rows.push(...(await measure(options)))
    await save(rows)
  }
  return rows
})
