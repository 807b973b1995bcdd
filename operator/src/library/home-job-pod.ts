// SPDX-License-Identifier: Apache-2.0
// The short pod that serves one job on a home, erases it, or serves the volume of testers' files. Pure.

import { LIBRARY_LABEL } from '../api/game.ts'
import { HOME_JOB_PORT, RESULT_FILES_NAME } from '../api/home-jobs.ts'
import type { HomeRequest } from '../api/home-jobs.ts'
import { MANAGED_BY } from '../api/labels.ts'
import { podMetadata } from '../api/pod-parts.ts'
import { relayNames, relayOwner } from '../api/relay.ts'
import type { Relay } from '../api/relay.ts'
import { helperPodSpec } from '../helper-pods/helper-pod.ts'
import { volumePlacement } from '../helper-pods/placement.ts'
import type { VolumeFacts } from '../helper-pods/placement.ts'
import type { Applied } from '../kube/contract.ts'
import type { LimitRange } from '../kube/objects.ts'
import { ERASE_SCRIPT, JOB_CONTAINER } from './home-deletion.ts'

const HOME = '/home/nestri'
/** Frees the home if portal and operator are both gone. It is longer than the portal lets a job run. */
const DEADLINE_SECONDS = 20 * 60
/** `RESULT_FILE_LIMITS.allBytes`, the disk's reserve, and what the file system needs. */
const RESULTS_SIZE = '3Gi'

export interface HomeJobPod extends VolumeFacts {
  request: HomeRequest
  relay: Relay
  limitRanges: readonly LimitRange[]
}

/** The name of a request's pod. */
export function homeJobName({ id, action }: HomeRequest): string {
  return `${action === 'results' ? 'result-files' : 'saved-games'}-${id}`
}

/** The name of the claim that a request is for. */
export function claimNameOf({ action, home }: HomeRequest, relay: Relay): string {
  return action === 'results' ? relayNames.resultFiles(relay.metadata.name) : `${home}-home`
}

/** The claim for testers' files, for a create. Like the records, it has no owner, and outlives the relay. */
export function resultsClaim({ metadata: { name, namespace = '' }, spec }: Relay): Applied {
  const storageClassName = spec.portal?.homeStorageClassName
  const labels = {
    'app.kubernetes.io/managed-by': MANAGED_BY,
    'app.kubernetes.io/name': RESULT_FILES_NAME,
    [LIBRARY_LABEL]: name,
  }
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace, name: relayNames.resultFiles(name), labels },
    spec: {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: RESULTS_SIZE } },
      ...(storageClassName !== undefined && { storageClassName }),
    },
  } as Applied
}

/** The pod, for a create. Of the request, only the home and the token's hash go into it. */
export function renderHomeJobPod(pod: HomeJobPod): Applied {
  const { request, relay, room, config, limitRanges } = pod
  const labels = {
    'app.kubernetes.io/managed-by': MANAGED_BY,
    'app.kubernetes.io/name': 'nestri-home-job',
    [LIBRARY_LABEL]: relay.metadata.name,
  }
  const server = {
    args: [request.action === 'results' ? 'result-files' : 'home-job', HOME, request.tokenHash],
    ports: [{ name: 'job', containerPort: HOME_JOB_PORT }],
    readinessProbe: { tcpSocket: { port: 'job' }, periodSeconds: 1 },
  }
  const container = {
    name: JOB_CONTAINER,
    ...(request.action === 'delete' ? { command: ['sh', '-c', ERASE_SCRIPT, 'sh', HOME] } : server),
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      { name: 'home', mountPath: HOME },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  }
  const volumes = [
    { name: 'home', persistentVolumeClaim: { claimName: claimNameOf(request, relay) } },
    // One archive at the highest limits that a host can set.
    { name: 'tmp', emptyDir: { sizeLimit: '17Gi' } },
  ]
  const placement = volumePlacement(pod)
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: homeJobName(request),
      namespace: relay.metadata.namespace ?? '',
      ...podMetadata(room.spec.pod, { labels, annotations: {} }),
      ownerReferences: [relayOwner(relay)],
    },
    spec: {
      restartPolicy: 'Never',
      activeDeadlineSeconds: DEADLINE_SECONDS,
      ...helperPodSpec({ config, limitRanges, container, volumes, placement, overrides: room.spec.pod }),
    },
  } as Applied
}
