// SPDX-License-Identifier: Apache-2.0
// The version of this clone, and those of the releases in e2e/released.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './config.ts'

export interface Release {
  commit: string
  /** Folder of its chart. */
  chart: string
  version: string
}

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8')
const recorded = JSON.parse(read(ROOT, 'e2e/released/releases.json')) as { commit: string; folder: string }[]

export const VERSION: string = (JSON.parse(read(ROOT, 'package.json')) as { version: string }).version

/** The oldest comes first. */
export const RELEASES: readonly Release[] = recorded.map(({ commit, folder }) => {
  const chart = join(ROOT, 'e2e/released', folder, 'chart/nestri')
  const version = /^appVersion: (\d\S+)$/m.exec(read(chart, 'Chart.yaml'))?.[1]
  return { commit, chart, version: version ?? assert.fail(`the chart of ${commit} has no appVersion`) }
})

export const LATEST_RELEASE: Release = RELEASES.at(-1) ?? assert.fail('no release is recorded')
