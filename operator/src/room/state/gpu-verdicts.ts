// SPDX-License-Identifier: Apache-2.0
// Remembers what the cluster's cards did in their trials. A game can forge whatever its runner says, so verdicts come
// only from the init container `gpu-trial`, which has ended before the game starts. They count for one namespace and
// image. A new operator learns them again from the pods that exist, or else by one more trial.

import { mergeVerdicts, parseVerdicts, stillHolds } from '@nestri/protocol'
import type { GpuVerdict } from '@nestri/protocol'
import type { Clock } from '@nestri/runtime'
import { ANNOTATIONS } from '../../api/labels.ts'
import type { Pod } from '../../kube/objects.ts'
import { TRIAL_CONTAINER } from './observed.ts'

/** After this time, a node may have another driver. */
const NODE_CHECK_MS = 24 * 3_600_000

/** What a new pod gets. */
export interface GpuTrial {
  known: readonly GpuVerdict[]
  /** The init container delays a start, so a pod has it only if there is something to learn. */
  isDue: boolean
}

interface Memory {
  verdicts: GpuVerdict[]
  /** Nodes that ran such a pod, and whether one of them had the init container. */
  nodes: Map<string, { atUnixMs: number; isChecked: boolean }>
}

export class GpuVerdicts {
  readonly #clock: Pick<Clock, 'unixMs'>
  readonly #memories = new Map<string, Memory>()

  constructor(clock: Pick<Clock, 'unixMs'>) {
    this.#clock = clock
  }

  /** @param scope the pod's annotation `gpuTrial` */
  forPod(namespace: string, scope: string): GpuTrial {
    this.#expire()
    const memory = this.#memories.get(`${namespace}/${scope}`)
    const isDue =
      memory === undefined || memory.nodes.size === 0 || [...memory.nodes.values()].some(({ isChecked }) => !isChecked)
    return { known: memory?.verdicts ?? [], isDue }
  }

  /** To be called with each version of each runner pod. */
  onPod({ metadata, spec, status }: Pod): void {
    const scope = metadata.annotations?.[ANNOTATIONS.gpuTrial]
    const node = spec?.nodeName
    if (scope === undefined || node === undefined) return
    const end = status?.initContainerStatuses?.find(({ name }) => name === TRIAL_CONTAINER)?.state?.terminated
    if (end === undefined && spec?.initContainers?.some(({ name }) => name === TRIAL_CONTAINER) === true) return
    const key = `${metadata.namespace ?? ''}/${scope}`
    const memory: Memory = this.#memories.get(key) ?? { verdicts: [], nodes: new Map() }
    this.#memories.set(key, memory)
    const said = parseVerdicts(end?.message ?? '') ?? []
    memory.verdicts = mergeVerdicts(memory.verdicts, said)
    // The node's check ends with a verdict that expires.
    const failed = said.filter((verdict) => !stillHolds(verdict, Number.POSITIVE_INFINITY))
    const before = memory.nodes.get(node)
    const atUnixMs = Date.parse(end?.finishedAt ?? '') || this.#clock.unixMs()
    const isNews = end !== undefined && (before?.isChecked !== true || before.atUnixMs < atUnixMs)
    if (before === undefined || isNews)
      memory.nodes.set(node, {
        atUnixMs: Math.min(atUnixMs, ...failed.map((one) => one.atUnixMs)),
        isChecked: end !== undefined,
      })
  }

  #expire(): void {
    const nowMs = this.#clock.unixMs()
    for (const [key, { nodes, verdicts }] of this.#memories) {
      for (const [node, { atUnixMs }] of nodes) if (nowMs - atUnixMs > NODE_CHECK_MS) nodes.delete(node)
      if (nodes.size === 0 && verdicts.length === 0) this.#memories.delete(key)
    }
  }
}
