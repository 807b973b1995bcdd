// SPDX-License-Identifier: Apache-2.0
// Times the command `nestri` of a checkout, from its start to its exit.

import { ROOT, startCommand } from '@nestri/e2e'
import { type Row, valueRow } from '../report.ts'
import { progress } from '../support/run-bench.ts'

export interface Run {
  words: readonly string[]
  env: Record<string, string> & { HOME: string }
  /** What the output must contain. The exit status cannot tell, because `nestri status` fails for a mere finding. */
  says: RegExp
}

/** In ms. */
export async function timeNestri({ words, env, says }: Run, root: string = ROOT): Promise<number> {
  const startMs = performance.now()
  const { output } = await startCommand([process.execPath, `${root}scripts/nestri.mjs`, ...words], env)
  if (!says.test(output)) throw new Error(`nestri ${words.join(' ')} said:\n${output.slice(-4_000)}`)
  return performance.now() - startMs
}

/** A row of `count` measurements in ms, after one that warms the caches. */
export async function repeated(name: string, count: number, measure: () => Promise<number>): Promise<Row> {
  const times: number[] = []
  for (let turn = 0; turn <= count; turn++) times.push(await measure())
  progress(`${name}: ${times.map(Math.round).join(', ')} ms`)
  return valueRow({ name, unit: 'ms' }, times.slice(1))
}
