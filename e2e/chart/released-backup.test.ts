// SPDX-License-Identifier: Apache-2.0
// Today's restore.sh and operator bring back the backups that earlier releases made of a cluster (e2e/released).

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { PlayedCluster } from '../released/record-cluster.ts'
import type { Stored } from '../released/record-cluster.ts'
import { ROOT } from '../support/config.ts'
import { startOperator } from '../support/operator.ts'

const RELEASED = join(ROOT, 'e2e/released')
const readJson = <T>(...path: string[]): T => JSON.parse(readFileSync(join(RELEASED, ...path), 'utf8')) as T

for (const { commit, folder } of readJson<{ commit: string; folder: string }[]>('releases.json')) {
  const file = join(RELEASED, folder, 'cluster-backup.txt')
  if (!existsSync(file)) continue

  test(`${commit}: a cluster's backup brings back its keys, accounts, ports, homes and sleeping rooms`, async () => {
    const { atUnixMs, operator } = readJson<{ atUnixMs: number; operator: Record<string, string> }>(
      folder,
      'recorded.json',
    )
    await using cluster = await PlayedCluster.start()
    await cluster.runExample('restore.sh', file)
    const NODE_OPTIONS = `--import=file://${RELEASED}/clock.mjs#${atUnixMs - Date.now()}`
    await using _ = await startOperator(await cluster.server.kubeconfigFile(), { ...operator, NODE_OPTIONS })
    await cluster.until('statefulsets', 'main')
    for (const room of ['sleeps', 'rests', 'bob-rests']) await cluster.phase(room, 'Suspended')

    const objects = JSON.parse(execFileSync('jq', ['-s', '.', file], { encoding: 'utf8' })) as (Stored & {
      kind: string
    })[]
    assert.partialDeepStrictEqual(
      objects.map(({ metadata }) => metadata.name),
      ['main-signing-keys', 'ada-home', 'doom', 'kart'],
    )
    for (const { kind, metadata, spec, data } of objects) {
      const now = await cluster.until(`${kind.toLowerCase()}s`, metadata.name)
      assert.partialDeepStrictEqual({ spec: now.spec, data: now.data }, { spec, data })
    }
  })
}
