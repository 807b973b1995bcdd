// SPDX-License-Identifier: Apache-2.0
// Writes sections of the project's README.md, from texts with placeholders for recorded figures. Pure.

import type { Report } from '../report.ts'
import { significant } from '../stats.ts'

/** `{rooms: cpu ours}` stands for the median of that row, and `{rooms: CPU}` for the CPU that the bench ran on. */
const PLACEHOLDER = /\{([\w-]+): ([^}]+)\}/g
/** `{rooms: count of cpu ours}` stands for the number of that row's samples. */
const COUNT = /^count of /

/** The headings of the sections, each of which is one recording, by the heading of their text in bench/notes.md. */
export const FRONT_SECTIONS: Readonly<Record<string, string>> = {
  'front page': 'Performance',
  'front page selkies': 'Compared with Selkies',
}

/** The reports that `template` quotes. */
export function quotedReports(template: string, reports: readonly Report[]): Report[] {
  const benches = new Set([...template.matchAll(PLACEHOLDER)].map(([, bench]) => bench))
  return reports.filter(({ bench }) => benches.has(bench))
}

/** Whether the reports that `template` quotes were recorded at one commit, without changes, on one machine. */
export function isOneRecording(template: string, reports: readonly Report[]): boolean {
  const quoted = quotedReports(template, reports)
  const origins = new Set(quoted.map(({ commit, machine }) => `${commit} ${machine.cores} ${machine.cpu}`))
  return origins.size === 1 && quoted.every(({ commit }) => /^[\da-f]+$/.test(commit))
}

/**
 * Returns `page` with `template` as its section `heading`.
 * @throws {RangeError} if a figure is not recorded
 */
export function withPerformance(
  page: string,
  template: string,
  reports: readonly Report[],
  heading = 'Performance',
): string {
  const filled = template.replaceAll(PLACEHOLDER, (placeholder, bench: string, name: string) => {
    const report = reports.find((one) => one.bench === bench)
    if (report !== undefined && name === 'CPU') return report.machine.cpu
    const row = report?.rows.find((one) => one.name === name.replace(COUNT, ''))
    const value = COUNT.test(name) ? row?.n : (row?.value ?? row?.p50)
    if (value === undefined) throw new RangeError(`README.md quotes ${placeholder}, which is not recorded`)
    return value < 10 ? String(significant(value, 2)) : value.toFixed(0)
  })
  return page.replace(new RegExp(`(?<=^## ${heading}\n\n).*?(?=\n\n## )`, 'ms'), () => filled)
}
