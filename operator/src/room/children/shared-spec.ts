// SPDX-License-Identifier: Apache-2.0
// The parts of a runner pod's spec that other pods need too, to reach the same nodes and homes. Pure.

import type { Room } from '../../api/room.ts'
import type { RoomConfig } from '../state/config.ts'
import type { GpuChoice } from '../state/gpu.ts'
import type { HomeNodes } from './affinity.ts'

export const USER = 1000

interface PodNeeds {
  room: Room
  gpu: Exclude<GpuChoice, { kind: 'missing' }>
  config: RoomConfig
  homeNodes?: HomeNodes | undefined
}

/**
 * Nodes with GPUs are often tainted, so that nothing else runs there: with the resource's name, and with that of the whole
 * GPU also where shares, slices or claims are handed out.
 */
export function tolerations(pod: PodNeeds): Room['spec']['scheduling']['tolerations'] {
  const { room, gpu, config, homeNodes } = pod
  const keys = new Set([
    ...(gpu.kind === 'extendedResource' ? [gpu.resource] : []),
    ...(gpu.kind === 'none' ? (homeNodes?.taints ?? []) : config.gpu[gpu.vendor].resources),
  ])
  const ours = [...keys].map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }) as const)
  return [...room.spec.scheduling.tolerations, ...ours]
}

/** The user of every pod that writes to a home. */
export function podUser({ platformIds }: RoomConfig): object {
  return {
    runAsNonRoot: true,
    ...(platformIds ? {} : { runAsUser: USER, runAsGroup: USER, fsGroup: USER }),
    fsGroupChangePolicy: 'OnRootMismatch',
  }
}
