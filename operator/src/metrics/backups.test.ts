// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { Registry } from 'prom-client'
import { RECORD_ANNOTATION } from '../api/backup.ts'
import type { BackupRecord, CronJob } from '../api/backup.ts'
import type { Collection } from '../api/collection.ts'
import { observeBackups } from './backups.ts'
import { observeCollections } from './collections.ts'

const at = (seconds: number): string => new Date(seconds * 1_000).toISOString()
const BACKUP = {
  file: 'games-1.tar.gz',
  writtenAtMs: 500_000,
  bytes: 77,
  volumes: { whole: 2, in_use: 3, missing: 1 },
  lacking: ['ada-home (missing)'],
  fullest: [{ claim: 'bob-home', usedRatio: 0.95 }],
}

async function scrape(record: BackupRecord | string, status: NonNullable<CronJob['status']> = {}): Promise<string> {
  const text = typeof record === 'string' ? record : JSON.stringify(record)
  const annotations = { [RECORD_ANNOTATION]: text, 'nestri.io/backup-max-age-hours': '1' }
  const metadata = { namespace: 'games', name: 'backup', creationTimestamp: at(100), annotations }
  const registry = new Registry()
  observeBackups(registry, { list: () => [{ apiVersion: 'batch/v1', kind: 'CronJob', metadata, status }] })
  return (await registry.metrics()).replaceAll(/^#.*\n|^\n|namespace="games",?/gm, '').trim()
}

test('a backup that has never run is due from the creation of its CronJob', async () => {
  for (const record of ['', '{"endedAtMs":"damaged"}'])
    assert.equal(await scrape(record), 'nestri_backup_due_timestamp_seconds{} 3700\nnestri_backup_failed{} 0')
})

test('a failed run leaves the newest backup in the metrics, which name nobody', async () => {
  const text = await scrape({ endedAtMs: 900_000, failure: 'ada-home: no space', freeBytes: 0, backup: BACKUP })
  for (const line of [
    'failed{} 1',
    'due_timestamp_seconds{} 4100',
    'free_bytes{} 0',
    'volumes{state="missing"} 1',
    'volumes{state="in_use"} 3',
    'home_ratio{} 0.95',
  ])
    assert.ok(text.includes(line), `${line} in ${text}`)
  assert.doesNotMatch(text, /ada|bob/)
})

test('a run without a record has failed once its job has ended', async () => {
  const record = { endedAtMs: 500_000, backup: BACKUP }
  assert.match(await scrape(record, { lastScheduleTime: at(600) }), /failed\{\} 1/)
  assert.match(await scrape(record, { lastScheduleTime: at(600), active: [{}] }), /failed\{\} 0/)
  assert.match(await scrape(record, { lastScheduleTime: at(400) }), /failed\{\} 0/)
  // The node's clock is behind the control plane's.
  assert.match(await scrape(record, { lastScheduleTime: at(600), lastSuccessfulTime: at(605) }), /failed\{\} 0/)
})

test('a collection is ready only while its condition is true', async () => {
  const collection = (name: string, status: string, reason: string): Collection =>
    ({
      metadata: { namespace: 'games', name },
      status: { conditions: [{ type: 'Ready', status, reason }] },
    }) as Collection
  const registry = new Registry()
  observeCollections(registry, {
    list: () => [collection('a', 'True', 'Listed'), collection('b', 'False', 'VolumeUnavailable')],
  })
  assert.match(await registry.metrics(), /"a",reason="Listed"\} 1\n.*"b",reason="VolumeUnavailable"\} 0/)
})

test('docs/metrics.md lists every metric of backups and collections with its kind and help', async () => {
  const registry = new Registry()
  observeBackups(registry)
  observeCollections(registry, { list: () => [] })
  const rows = (await registry.getMetricsAsJSON()).map(({ name, type, help }) => `| \`${name}\` | ${type} | ${help} |`)
  const docs = (await readFile(new URL('../../../docs/metrics.md', import.meta.url), 'utf8')).split('\n')
  assert.deepEqual(
    rows.filter((row) => !docs.includes(row)),
    [],
  )
})
