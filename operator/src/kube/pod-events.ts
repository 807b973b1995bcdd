// SPDX-License-Identifier: Apache-2.0
// Reads why a pod does not start. The kubelet reports failed mounts and networks only in events.

import type { KubeClient } from './contract.ts'
import { isApiError } from './errors.ts'
import { resourceType } from './objects.ts'
import type { KubeObject, LegacyEvent, ResourceType } from './objects.ts'

/** Events as the kubelet and the built-in controllers write them. */
export const LEGACY_EVENTS: ResourceType<LegacyEvent> = resourceType('v1', 'Event', 'events')

export interface PodWarning {
  /** Such as FailedMount. */
  reason: string
  /** One line. */
  message: string
}

/**
 * The events of a start, stage by stage. Their times cannot order them: they have seconds, from several clocks. The
 * kubelet goes on after other warnings, such as AlreadyMountedVolume and DNSConfigForming.
 */
const STAGES = [
  ['FailedScheduling'],
  ['Scheduled', 'FailedAttachVolume', 'NetworkNotReady', 'FailedCreatePodContainer', 'FailedValidation'],
  ['FailedMount', 'FailedMapVolume', 'FailedMountOnFilesystemMismatch'],
  ['FailedPrepareDynamicResources', 'FailedCreatePodSandBox'],
  ['Pulling', 'Pulled', 'Created', 'Started', 'Failed', 'BackOff', 'InspectFailed', 'ErrImageNeverPull'],
]
/** Follows the event that has the cause. */
const MOUNT_TIMEOUT = /^Unable to attach or mount volumes/
const MAX_MESSAGE_CHARS = 500

/** The newest warning that keeps a pod from starting. Undefined if there is none, or if events may not be listed. */
export async function podWarning(
  client: Pick<KubeClient, 'list'>,
  pod: KubeObject,
  signal: AbortSignal,
): Promise<PodWarning | undefined> {
  return newestWarning((await podEvents(client, pod, signal)) ?? [])
}

/** The events of this very pod, without those of earlier pods of its name. Undefined if they may not be listed. */
export async function podEvents(
  client: Pick<KubeClient, 'list'>,
  { metadata: { namespace = '', uid = '' } }: KubeObject,
  signal: AbortSignal,
): Promise<LegacyEvent[] | undefined> {
  try {
    return await client.list(LEGACY_EVENTS, { namespace, fieldSelector: `involvedObject.uid=${uid}`, signal })
  } catch (error) {
    if (isApiError(error, 'Forbidden')) return undefined
    throw error
  }
}

/** The newest warning among one pod's events, without those of stages that the pod has passed. Pure. */
export function newestWarning(events: readonly LegacyEvent[]): PodWarning | undefined {
  const isVague = ({ message = '' }: LegacyEvent): boolean => MOUNT_TIMEOUT.test(message)
  const reached = Math.max(0, ...events.filter((event) => !isVague(event)).map(stageOf))
  const [newest] = events
    .filter((event) => event.type === 'Warning' && stageOf(event) >= reached)
    .toSorted((a, b) => Number(isVague(a)) - Number(isVague(b)) || lastSeenMs(b) - lastSeenMs(a))
  return newest && { reason: newest.reason ?? '', message: summary(newest.message ?? '') }
}

/** Whether the pod's volumes and network are set up, so that the kubelet has turned to its images. Pure. */
export function hasReachedImage(events: readonly LegacyEvent[]): boolean {
  return events.some((event) => stageOf(event) === STAGES.length - 1)
}

/** When an event last occurred, in Unix ms. */
export function lastSeenMs({ series, lastTimestamp, eventTime, metadata }: LegacyEvent): number {
  return Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? '') || 0
}

function stageOf({ reason = '' }: LegacyEvent): number {
  return STAGES.findIndex((reasons) => reasons.includes(reason))
}

/** A failed mount quotes its long command line, which differs for each pod, before the output that has the cause. */
function summary(message: string): string {
  return message
    .replace(/^Mounting (command|arguments): .*$/gm, '')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, MAX_MESSAGE_CHARS)
}
