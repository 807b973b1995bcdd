// SPDX-License-Identifier: Apache-2.0
// An index of rooms by name, over the room lists of all relay pods. No I/O.

import type { RemovedLink, RoomInfo, RoomList, RunnerRefusal } from '@nestri/protocol'
import type { RelayPodRef, RoomAtRelay } from './contract.ts'
import { podText } from './pod-ref.ts'

interface PodRooms {
  ref: RelayPodRef
  rooms: ReadonlyMap<string, RoomInfo>
  refusals: ReadonlyMap<string, RunnerRefusal>
  removals: ReadonlyMap<string, { links: readonly RemovedLink[] }>
}

/** The newest list of each pod. */
export class RoomIndex {
  readonly #pods = new Map<string, PodRooms>()
  /** Pods by room. */
  readonly #locations = new Map<string, Set<PodRooms>>()

  /** Replaces the list of a pod and returns the names of rooms that changed; figures do not count. */
  set(ref: RelayPodRef, list: RoomList): Set<string> {
    const before = this.#pods.get(podText(ref))
    const now: PodRooms = {
      ref,
      rooms: byName(list.rooms),
      refusals: byName(list.refusals),
      removals: byName(list.removals ?? []),
    }
    const names = new Set([...namesOf(before), ...namesOf(now)])
    const changed = new Set<string>()
    for (const name of names) {
      if (digestOf(before, name) !== digestOf(now, name)) changed.add(name)
      const locations = this.#locations.get(name) ?? new Set()
      if (before !== undefined) locations.delete(before)
      if (now.rooms.has(name) || now.refusals.has(name) || now.removals.has(name)) locations.add(now)
      if (locations.size === 0) this.#locations.delete(name)
      else this.#locations.set(name, locations)
    }
    if (namesOf(now).length === 0) this.#pods.delete(podText(ref))
    else this.#pods.set(podText(ref), now)
    return changed
  }

  /** A room as this pod reports it. */
  infoAt(ref: RelayPodRef, name: string): RoomInfo | undefined {
    return this.#pods.get(podText(ref))?.rooms.get(name)
  }

  /** The last refusal of a runner of this room by this pod. */
  refusalAt(ref: RelayPodRef, name: string): RunnerRefusal | undefined {
    return this.#pods.get(podText(ref))?.refusals.get(name)
  }

  /** Every pod that has the room, by name. */
  locations(name: string): readonly RoomAtRelay[] {
    return [...(this.#locations.get(name) ?? [])]
      .flatMap(({ ref, rooms }) => {
        const info = rooms.get(name)
        return info === undefined ? [] : [{ pod: ref, info }]
      })
      .toSorted((a, b) => (podText(a.pod) < podText(b.pod) ? -1 : 1))
  }

  /** The room's removed links, as the pods of one relay report them. */
  removedLinks({ namespace, relay }: Omit<RelayPodRef, 'pod'>, name: string): RemovedLink[] {
    return [...(this.#locations.get(name) ?? [])]
      .filter(({ ref }) => ref.namespace === namespace && ref.relay === relay)
      .flatMap(({ removals }) => removals.get(name)?.links ?? [])
  }

  roomsOf(ref: RelayPodRef): readonly RoomInfo[] {
    return [...(this.#pods.get(podText(ref))?.rooms.values() ?? [])]
  }
}

function byName<T extends { room: string }>(items: readonly T[]): Map<string, T> {
  return new Map(items.map((item) => [item.room, item]))
}

function namesOf(pod: PodRooms | undefined): string[] {
  return pod === undefined ? [] : [...pod.rooms.keys(), ...pod.refusals.keys(), ...pod.removals.keys()]
}

function digestOf(pod: PodRooms | undefined, name: string): string {
  const info = pod?.rooms.get(name)
  return JSON.stringify([
    info === undefined
      ? null
      : { ...info, stats: info.stats && { game: info.stats.game?.state, saved: info.stats.game?.saved } },
    pod?.refusals.get(name),
    pod?.removals.get(name),
  ])
}
