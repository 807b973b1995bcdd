// SPDX-License-Identifier: Apache-2.0
// The rows of a comparison of rooms. Ratios are divided within each pair. Pure.

import { distributionRow, valueRow } from '../report.ts'
import type { Row } from '../report.ts'
import { percentiles } from '../stats.ts'
import type { Figures } from './turns.ts'

export const OURS = 'ours'
export const SELKIES = 'selkies'

/** The most that we may take, as a share of the other. */
const TARGETS = { delay: 0.8, cost: 0.9 }
/** Rows with a target of their own. */
const OWN_TARGETS: Readonly<Record<string, number>> = {
  'glass-to-glass p50': 0.7,
  'glass-to-glass 1080p p50': 0.7,
  'input-to-photon p50': 0.75,
  'input-to-photon doom p50': 0.75,
  cpu: 0.6,
  'cpu doom': 0.8,
  memory: 1.3,
  'memory 1080p': 1.3,
}
/** By the first word of a row. All other rows are samples of a delay. */
const COSTS: Readonly<Record<string, string>> = { cpu: '% of a core', memory: 'MiB' }
const UNITS: Readonly<Record<string, string>> = { ...COSTS, shown: 'frames/s', rest: 'dB', 'on-card': '%' }
const kindOf = (row: string): string => row.split(' ')[0] ?? ''

/** By `OURS` and `SELKIES`. */
export type Pair = Record<string, Figures>

/** Each system's figures, then ours divided by that of Selkies. */
export function pairRows(pairs: readonly Pair[]): Row[] {
  // An overloaded machine may show no frame or no key press in a turn. That pair then does not count for this row.
  const pairsWith = (row: string): Pair[] =>
    pairs.filter((pair) => Object.values(pair).every((figures) => [figures[row] ?? []].flat().length > 0))
  const rows = Object.keys(pairs[0]?.[OURS] ?? {}).filter((row) => pairsWith(row).length > 0)
  const samples = (name: string, row: string): number[][] =>
    pairsWith(row).map((pair) => [pair[name]?.[row] ?? []].flat())
  const measured = (name: string, row: string): Row => {
    const options = { name: `${row} ${name}`, unit: UNITS[kindOf(row)] ?? 'ms' }
    return kindOf(row) in UNITS
      ? valueRow(options, samples(name, row).flat())
      : distributionRow(options, samples(name, row))
  }
  const ratio = (row: string, part: 'p50' | 'p95'): Row => {
    const theirs = samples(SELKIES, row)
    const each = samples(OURS, row).map((ours, i) => percentiles(ours)[part] / percentiles(theirs[i] ?? [])[part])
    const [label, target] = kindOf(row) in COSTS ? [row, TARGETS.cost] : [`${row} ${part}`, TARGETS.delay]
    const value = OWN_TARGETS[label] ?? target
    return valueRow({ name: `ratio ${label} ours/${SELKIES}`, unit: 'x', target: { value } }, each)
  }
  const compared = rows.filter((row) => kindOf(row) in COSTS || !(kindOf(row) in UNITS))
  // Only the test scene's frames are many enough for a p95.
  const tails = rows.filter((row) => row === 'glass-to-glass')
  return [
    ...rows.flatMap((row) => [measured(OURS, row), measured(SELKIES, row)]),
    ...compared.map((row) => ratio(row, 'p50')),
    ...tails.map((row) => ratio(row, 'p95')),
  ]
}
