// SPDX-License-Identifier: Apache-2.0
// Deletes rooms that have been suspended for their `spec.ttlSecondsAfterSuspended`.

import { INVITE_LIFETIME_SECONDS } from '@nestri/room'
import type { Clock, Logger } from '@nestri/runtime'
import { timeMs } from '../api/conditions.ts'
import { accessGenerationOf, EXPIRED_ROOMS, expiredRoomIn, missingOffset, ttlSecondsOf } from '../api/expiry.ts'
import type { ExpiredRoom } from '../api/expiry.ts'
import { MANAGED_BY } from '../api/labels.ts'
import { childNames, ROOMS } from '../api/room.ts'
import type { Room } from '../api/room.ts'
import type { Informer, KubeClient } from '../kube/contract.ts'
import { createController } from '../kube/controller.ts'
import type { Controller } from '../kube/controller.ts'
import type { KubeMetrics } from '../kube/metrics.ts'
import { keyOf, resources } from '../kube/objects.ts'
import type { ConfigMap, PersistentVolumeClaim } from '../kube/objects.ts'
import { claimToRetain } from './children/claim-owners.ts'
import { wanted } from './decide/lifecycle.ts'

export interface ExpiryOptions {
  client: KubeClient
  informers: { rooms: Informer<Room>; configMaps: Informer<ConfigMap>; claims: Informer<PersistentVolumeClaim> }
  metrics: KubeMetrics
  log: Logger
  clock: Clock
}

const DAY_MS = 24 * 3_600_000
/** By then, every link of a deleted room has expired by itself. */
const KEEP_RECORD_MS = INVITE_LIFETIME_SECONDS * 1_000 + DAY_MS
/** How soon the cache is checked for a record that was just written. */
const CACHE_CHECK_MS = 500
const RETAIN_CHECK_MS = 5_000

/** When the room is to be deleted, in Unix ms. Undefined if it has no timer, or is not asleep for certain. Pure. */
export function expiresAtMs(room: Room): number | undefined {
  const { metadata, status } = room
  const [ttlSeconds, suspendedMs] = [ttlSecondsOf(room), timeMs(status?.timestamps?.suspendedAt)]
  if (ttlSeconds === undefined || suspendedMs === undefined || metadata.deletionTimestamp !== undefined)
    return undefined
  const isSettled = status?.phase === 'Suspended' && status.observedGeneration === metadata.generation
  return isSettled && wanted(room, false).kind === 'suspended' ? suspendedMs + ttlSeconds * 1_000 : undefined
}

/** Makes the controller, which needs the right to delete rooms. */
export function createExpiryController(options: ExpiryOptions): Controller {
  const { client, informers, metrics, log, clock } = options
  const controller = createController({
    metrics,
    log,
    clock,
    name: 'expiry',
    workers: 1,
    reconcile: async (key, { signal }) => {
      const room = informers.rooms.get(key)
      const atMs = room && expiresAtMs(room)
      if (room === undefined || atMs === undefined) return undefined
      if (clock.unixMs() < atMs) return { requeueAfterMs: Math.min(DAY_MS, atMs - clock.unixMs()) }
      // A policy may keep the room controller from detaching a retained volume, which would then go with the room.
      const claim = informers.claims.get({ namespace: key.namespace, name: childNames.saves(key.name) })
      if (claimToRetain(room, claim) !== undefined) return { requeueAfterMs: RETAIN_CHECK_MS }
      const records = informers.configMaps.get({ namespace: key.namespace, name: EXPIRED_ROOMS })
      if (missingOffset(room, records) !== undefined) return undefined
      const stored = expiredRoomIn(records, key.name)
      const { uid = '', resourceVersion = '' } = room.metadata
      const record = { uid, nextGeneration: accessGenerationOf(room) + 1, deletedAtUnixMs: clock.unixMs() }
      const isCurrent = stored?.nextGeneration === record.nextGeneration && stored.deletedAtUnixMs >= atMs
      // The room controller reads the same cache, so it has the record before a new room can take the name.
      if (stored?.uid !== uid || !isCurrent) {
        await storeRecord(options, room, { records, record }, signal)
        return { requeueAfterMs: CACHE_CHECK_MS }
      }
      await client.delete(ROOMS, key, { uid, resourceVersion, signal })
      log.info({ key: `${key.namespace}/${key.name}` }, 'deleted a room after its ttlSecondsAfterSuspended')
      return undefined
    },
  })
  controller.watch(informers.rooms, (room) => (ttlSecondsOf(room) === undefined ? [] : [keyOf(room)]))
  return controller
}

/** Also drops old records. That of a name in use stays, so that a room which loses its annotation gets it back. */
async function storeRecord(
  { client, informers }: ExpiryOptions,
  room: Room,
  { records, record }: { records: ConfigMap | undefined; record: ExpiredRoom },
  signal: AbortSignal,
): Promise<void> {
  const { namespace, name } = keyOf(room)
  const data = { [name]: JSON.stringify(record) }
  if (records === undefined) {
    const metadata = { namespace, name: EXPIRED_ROOMS, labels: { 'app.kubernetes.io/managed-by': MANAGED_BY } }
    const created = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data }
    await client.create(resources.configMaps, created, signal)
    return
  }
  const isOld = (other: string): boolean =>
    record.deletedAtUnixMs - (expiredRoomIn(records, other)?.deletedAtUnixMs ?? 0) > KEEP_RECORD_MS &&
    informers.rooms.get({ namespace, name: other }) === undefined
  const dropped = Object.keys(records.data ?? {}).filter(isOld)
  const patch = {
    metadata: { resourceVersion: records.metadata.resourceVersion },
    data: { ...Object.fromEntries(dropped.map((other) => [other, null])), ...data },
  }
  await client.mergePatch(resources.configMaps, keyOf(records), patch, signal)
}
