// SPDX-License-Identifier: Apache-2.0
// Builds every pod in which the operator's image works on a volume: scanners, jobs on homes, backups and restores. They
// pass Pod Security `restricted` and the namespace's LimitRanges, and have no API token. Pure.

import { nodeSelectorOf, podAccount, withArchitectures } from '../api/pod-parts.ts'
import type { Room } from '../api/room.ts'
import type { LimitRange } from '../kube/objects.ts'
import { podUser } from '../room/children/shared-spec.ts'
import type { RoomConfig } from '../room/state/config.ts'
import type { Placement } from './placement.ts'
import { fittedResources } from './resources.ts'
import type { Resources } from './resources.ts'

/** For a Node process that reads or packs files. It idles most of the time. */
const USUAL_RESOURCES: Resources = { requests: { cpu: '10m', memory: '128Mi' }, limits: { cpu: '2', memory: '1Gi' } }
/** For a pod that runs only a shell and its tools. */
export const SHELL_RESOURCES: Resources = {
  requests: { cpu: '10m', memory: '32Mi' },
  limits: { cpu: '1', memory: '512Mi' },
}

export interface HelperPod {
  config: RoomConfig
  /** From `limitRangesOf`. */
  limitRanges: readonly LimitRange[]
  /** Its name, command, probes and mounts. */
  container: object
  volumes: readonly object[]
  placement: Placement
  /** A room's `spec.pod`, whose service account the pod takes. */
  overrides?: Room['spec']['pod']
  resources?: Resources
}

/** The spec of a helper pod. The caller adds how it restarts and ends. */
export function helperPodSpec(pod: HelperPod): object {
  const { config, limitRanges, container, volumes, placement, overrides, resources = USUAL_RESOURCES } = pod
  return {
    ...podAccount(overrides),
    enableServiceLinks: false,
    imagePullSecrets: config.imagePullSecrets.map((name) => ({ name })),
    nodeSelector: nodeSelectorOf(placement.nodeSelector, '', config.imageArchitecture),
    tolerations: [...new Map(placement.tolerations.map((one) => [JSON.stringify(one), one])).values()],
    affinity: withArchitectures(placement.affinity, config.imageArchitectures),
    securityContext: { ...podUser(config), seccompProfile: { type: 'RuntimeDefault' } },
    containers: [
      {
        image: config.homeJobImage,
        imagePullPolicy: config.imagePullPolicy,
        resources: fittedResources(resources, config.helperResources, limitRanges),
        securityContext: {
          allowPrivilegeEscalation: false,
          capabilities: { drop: ['ALL'] },
          readOnlyRootFilesystem: true,
        },
        ...container,
      },
    ],
    volumes,
  }
}
