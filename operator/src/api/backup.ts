// SPDX-License-Identifier: Apache-2.0
// The chart's CronJob for backups, and the record that each run leaves in its annotations (ADR 53). Pure.

import * as v from 'valibot'
import { resourceType } from '../kube/objects.ts'
import type { KubeObject, Pod, ResourceType } from '../kube/objects.ts'
import { parseAnnotation } from './annotations.ts'
import { timeMs } from './conditions.ts'

/** A Deployment, or the template of a Job. */
export interface PodMaker {
  spec?: { template: Pick<Pod, 'spec'> }
}

/** The fields of a batch/v1 CronJob that we read. */
export type CronJob = KubeObject & {
  spec?: { suspend?: boolean; jobTemplate: PodMaker }
  status?: { active?: object[]; lastScheduleTime?: string; lastSuccessfulTime?: string }
}

export const CRON_JOBS: ResourceType<CronJob> = resourceType('batch/v1', 'CronJob', 'cronjobs')
/** The `app.kubernetes.io/name` of the CronJob and its pods. */
export const BACKUP_JOB_NAME = 'nestri-scheduled-backup'
export const BACKUP_SELECTOR: string = `app.kubernetes.io/name=${BACKUP_JOB_NAME}`
export const RECORD_ANNOTATION = 'nestri.io/backup-record'
/** The pod that writes to the claim. It counts only while that pod runs. */
export const HOLDER_ANNOTATION = 'nestri.io/backup-holder'
/** The chart's `backup.maxAgeHours`. */
const MAX_AGE_ANNOTATION = 'nestri.io/backup-max-age-hours'

/** What a backup has of a volume. The last three lack saves. */
export const VOLUME_STATES = ['whole', 'in_use', 'partial', 'emptied', 'missing'] as const
export type VolumeState = (typeof VOLUME_STATES)[number]
/** A home counts as filling from here on. The alert NestriHomeFilling has the same limit. */
export const FILLING_RATIO = 0.9

const backupSchema = v.object({
  file: v.string(),
  writtenAtMs: v.number(),
  bytes: v.number(),
  volumes: v.record(v.string(), v.number()),
  /** Some of the claims that lack saves, each with its state. */
  lacking: v.array(v.string()),
  /** The claims on the fullest file systems, fullest first. */
  fullest: v.array(v.object({ claim: v.string(), usedRatio: v.number() })),
})
const recordSchema = v.object({
  endedAtMs: v.number(),
  /** Why the last run failed. */
  failure: v.optional(v.string()),
  /** What backups may still write to the claim. Missing if its file system reports no size. */
  freeBytes: v.optional(v.number()),
  /** Set if the claim's volume would be deleted with the namespace. */
  unretained: v.optional(v.string()),
  /** The newest file, which may be from an earlier run. */
  backup: v.optional(backupSchema),
})
export type BackupRecord = v.InferOutput<typeof recordSchema>
export type BackupSummary = v.InferOutput<typeof backupSchema>

/** The record of the last run that ended by itself. */
export function recordOf({ metadata }: CronJob): BackupRecord | undefined {
  return parseAnnotation(recordSchema, metadata.annotations?.[RECORD_ANNOTATION])
}

/** When the newest backup becomes too old, in Unix ms. Before the first one, the CronJob's creation counts. */
export function dueAtMs(job: CronJob): number {
  const { creationTimestamp, annotations } = job.metadata
  const sinceMs = recordOf(job)?.backup?.writtenAtMs ?? timeMs(creationTimestamp) ?? 0
  return sinceMs + (Number(annotations?.[MAX_AGE_ANNOTATION]) || 0) * 3_600_000
}

/** Why the last run failed; undefined if it succeeded, or if none has ended yet. */
export function failureOf(job: CronJob): string | undefined {
  const record = recordOf(job)
  const { active = [], lastScheduleTime, lastSuccessfulTime } = job.status ?? {}
  // A pod that was killed, or never started, leaves no record.
  const lastEndMs = Math.max(record?.endedAtMs ?? 0, timeMs(lastSuccessfulTime) ?? 0)
  const isUnrecorded = active.length === 0 && (timeMs(lastScheduleTime) ?? 0) > lastEndMs
  return isUnrecorded ? 'its pod did not start, or was killed' : record?.failure
}

/** The warning for a claim whose volume a deleted namespace would take with it. */
export function unretainedWarning(volume: string): string {
  return `Deleting the namespace would delete the backups. To keep them, run: kubectl patch pv ${volume} -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`
}
