// SPDX-License-Identifier: Apache-2.0
// The short pod that serves one job on a home. It passes Pod Security `restricted`, and has no API token. Pure.

import { LIBRARY_LABEL } from '../api/game.ts'
import { HOME_JOB_PORT } from '../api/home-jobs.ts'
import type { HomeRequest } from '../api/home-jobs.ts'
import { MANAGED_BY } from '../api/labels.ts'
import { nodeSelectorOf, podAccount, podMetadata } from '../api/pod-parts.ts'
import { relayOwner } from '../api/relay.ts'
import type { Relay } from '../api/relay.ts'
import type { Room } from '../api/room.ts'
import type { Applied } from '../kube/contract.ts'
import type { Node } from '../kube/objects.ts'
import { affinityOf } from '../room/children/affinity.ts'
import { podUser, tolerations } from '../room/children/shared-spec.ts'
import { homeNodesOf } from '../room/decide/volume-nodes.ts'
import type { RoomConfig } from '../room/state/config.ts'
import type { Observed } from '../room/state/observed.ts'

const HOME = '/home/nestri'
/** Frees the home if portal and operator are both gone. It is longer than the portal lets a job run. */
const DEADLINE_SECONDS = 20 * 60

export interface HomeJobPod {
  request: HomeRequest
  relay: Relay
  /** A session that would use this home. A new volume is placed as for its runner. */
  room: Room
  isBound: boolean
  /** Those of all games, since any of them may have placed the volume. */
  gameTolerations: Room['spec']['scheduling']['tolerations']
  nodes: Node[]
  config: RoomConfig
}

/** The name of a request's pod. */
export function homeJobName({ id }: HomeRequest): string {
  return `saved-games-${id}`
}

/** The pod, for a create. Of the request, only the home and the token's hash go into it. */
export function renderHomeJobPod(pod: HomeJobPod): Applied {
  const { request, relay, room, config } = pod
  const labels = {
    'app.kubernetes.io/managed-by': MANAGED_BY,
    'app.kubernetes.io/name': 'nestri-home-job',
    [LIBRARY_LABEL]: relay.metadata.name,
  }
  const container = {
    name: 'job',
    image: config.homeJobImage,
    imagePullPolicy: config.imagePullPolicy,
    args: ['home-job', HOME, request.tokenHash],
    ports: [{ name: 'job', containerPort: HOME_JOB_PORT }],
    readinessProbe: { tcpSocket: { port: 'job' }, periodSeconds: 1 },
    resources: { requests: { cpu: '10m', memory: '128Mi' }, limits: { cpu: '2', memory: '1Gi' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] }, readOnlyRootFilesystem: true },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      { name: 'home', mountPath: HOME },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  }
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
      ...podAccount(room.spec.pod),
      enableServiceLinks: false,
      imagePullSecrets: config.imagePullSecrets.map((name) => ({ name })),
      ...placementOf(pod),
      securityContext: { ...podUser(config), seccompProfile: { type: 'RuntimeDefault' } },
      containers: [container],
      volumes: [
        { name: 'home', persistentVolumeClaim: { claimName: `${request.home}-home` } },
        // One archive at the highest limits that a host can set.
        { name: 'tmp', emptyDir: { sizeLimit: '17Gi' } },
      ],
    },
  } as Applied
}

/** The fields of a pod's spec that bring it to a home, or to where a new one belongs. */
export function placementOf(pod: Omit<HomeJobPod, 'request' | 'relay'>): object {
  const { room, isBound, gameTolerations, nodes, config } = pod
  const homeNodes = homeNodesOf({ room, config, saves: {}, nodes: () => nodes } as unknown as Observed)
  const runner = { room, config, homeNodes, gpu: { kind: 'none' } as const, relayNode: undefined }
  const all = [...tolerations(runner), ...(isBound ? gameTolerations : [])]
  return {
    nodeSelector: nodeSelectorOf(isBound ? {} : room.spec.scheduling.nodeSelector, '', config.imageArchitecture),
    tolerations: [...new Map(all.map((one) => [JSON.stringify(one), one])).values()],
    ...(!isBound && { affinity: affinityOf(runner) }),
  }
}
