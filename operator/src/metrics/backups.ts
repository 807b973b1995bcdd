// SPDX-License-Identifier: Apache-2.0
// Metrics about scheduled backups, from their CronJob. A pod that runs for minutes a day cannot be scraped itself. Only
// counts leave the record, because a home's claim has its person's name.

import { Gauge } from 'prom-client'
import type { Registry } from 'prom-client'
import { dueAtMs, failureOf, recordOf, VOLUME_STATES } from '../api/backup.ts'
import type { CronJob } from '../api/backup.ts'
import type { Informer } from '../kube/contract.ts'

type Jobs = Pick<Informer<CronJob>, 'list'>

const seconds = (ms: number | undefined): number | undefined => ms && ms / 1_000

/** Undefined leaves the series out. */
const GAUGES: Record<string, [help: string, valueOf: (job: CronJob) => number | undefined]> = {
  nestri_backup_due_timestamp_seconds: [
    'When the newest scheduled backup becomes too old, or the first one is overdue, Unix time',
    (job) => seconds(dueAtMs(job)),
  ],
  nestri_backup_failed: ['Whether the last scheduled backup failed', (job) => Number(failureOf(job) !== undefined)],
  nestri_backup_free_bytes: ['Space that was left in the claim after the last run', (job) => recordOf(job)?.freeBytes],
  nestri_backup_size_bytes: ['Size of the newest scheduled backup', (job) => recordOf(job)?.backup?.bytes],
  nestri_backup_timestamp_seconds: [
    'When the newest scheduled backup was written and read back, Unix time',
    (job) => seconds(recordOf(job)?.backup?.writtenAtMs),
  ],
  nestri_fullest_home_ratio: [
    'Used share of the fullest file system with saved games, at the newest scheduled backup',
    (job) => recordOf(job)?.backup?.fullest[0]?.usedRatio,
  ],
}

/** Declares the metrics and fills them at each scrape, on every replica. Without `jobs`, they have no series. */
export function observeBackups(registry: Registry, jobs: Jobs = { list: () => [] }): void {
  for (const [name, [help, valueOf]] of Object.entries(GAUGES)) {
    const gauge = new Gauge({
      name,
      help,
      labelNames: ['namespace'],
      registers: [registry],
      collect: () => {
        gauge.reset()
        for (const job of jobs.list()) {
          const value = valueOf(job)
          if (value !== undefined) gauge.set({ namespace: job.metadata.namespace ?? '' }, value)
        }
      },
    })
  }
  const volumes = new Gauge({
    name: 'nestri_backup_volumes',
    help: 'Homes and saves volumes by their state in the newest scheduled backup',
    labelNames: ['namespace', 'state'],
    registers: [registry],
    collect: () => {
      volumes.reset()
      for (const job of jobs.list()) {
        const counts = recordOf(job)?.backup?.volumes
        if (counts === undefined) continue
        for (const state of VOLUME_STATES)
          volumes.set({ namespace: job.metadata.namespace ?? '', state }, counts[state] ?? 0)
      }
    },
  })
}
