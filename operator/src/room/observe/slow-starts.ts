// SPDX-License-Identifier: Apache-2.0
// Asks the API server about runner pods that do not start: for their events, and for their claims. A start that takes
// the usual time costs no request.

import type { Clock } from '@nestri/runtime'
import type { Room } from '../../api/room.ts'
import type { KubeClient } from '../../kube/contract.ts'
import { resources } from '../../kube/objects.ts'
import type { PersistentVolumeClaim, Pod } from '../../kube/objects.ts'
import { hasReachedImage, newestWarning, podEvents } from '../../kube/pod-events.ts'
import { savesClaim } from '../children/references.ts'
import { scheduledAtMs, unscheduledMessage } from '../state/observed.ts'
import type { SlowStart } from '../state/observed.ts'

/** Healthy starts have warnings too, for example while a volume moves from another node. */
const USUAL_START_MS = 20_000
const RECHECK_MS = 10_000

export class SlowStarts {
  readonly #client: KubeClient
  readonly #clock: Clock
  /** By version of the pod. */
  readonly #known = new WeakMap<Pod, SlowStart>()

  constructor(client: KubeClient, clock: Clock) {
    this.#client = client
    this.#clock = clock
  }

  /** Undefined unless the pod waits for its kubelet, or may be waiting for its games volume. */
  async of(room: Room, pod: Pod | undefined, signal: AbortSignal): Promise<SlowStart | undefined> {
    if (pod?.status?.phase !== 'Pending' || pod.metadata.deletionTimestamp !== undefined) return undefined
    const known = this.#known.get(pod)
    if (known !== undefined && this.#clock.unixMs() < known.checkAtMs) return known
    const found = await (pod.spec?.nodeName ? this.#onNode(room, pod, signal) : this.#unscheduled(room, pod, signal))
    if (found !== undefined) this.#known.set(pod, found)
    return found
  }

  async #unscheduled(room: Room, pod: Pod, signal: AbortSignal): Promise<SlowStart | undefined> {
    const name = room.spec.storage.library.existingClaim
    if (name === '' || !/volume/i.test(unscheduledMessage(pod) ?? '')) return undefined
    return { checkAtMs: this.#clock.unixMs() + RECHECK_MS, library: await this.#claim(room, name, signal) }
  }

  async #onNode(room: Room, pod: Pod, signal: AbortSignal): Promise<SlowStart> {
    const slowAtMs = (scheduledAtMs(pod) ?? 0) + USUAL_START_MS
    if (this.#clock.unixMs() < slowAtMs) return { checkAtMs: slowAtMs }
    const events = (await podEvents(this.#client, pod, signal)) ?? []
    const isBeforeImage = events.length > 0 && !hasReachedImage(events)
    // Later faults are in the pod's status, which also shows when they are over.
    const warning = isBeforeImage ? newestWarning(events) : undefined
    return {
      warning,
      failedClaim: warning && (await this.#claimNamedIn(warning.message, room, signal)),
      isBeforeImage,
      checkAtMs: this.#clock.unixMs() + RECHECK_MS,
    }
  }

  /** The kubelet names the PersistentVolume, not the claim. */
  async #claimNamedIn(message: string, room: Room, signal: AbortSignal): Promise<string | undefined> {
    const volume = /for volume "([^"]+)"/.exec(message)?.[1]
    if (volume === undefined) return undefined
    for (const name of [room.spec.storage.library.existingClaim, savesClaim(room)]) {
      if (name && (await this.#claim(room, name, signal))?.spec?.volumeName === volume) return name
    }
    return undefined
  }

  async #claim({ metadata }: Room, name: string, signal: AbortSignal): Promise<PersistentVolumeClaim | undefined> {
    const key = { namespace: metadata.namespace ?? '', name }
    return await this.#client.get(resources.persistentVolumeClaims, key, signal)
  }
}
