// SPDX-License-Identifier: Apache-2.0
// What the start of a room costs in CPU time, and whom.

import { cpuMsBetween, listProcesses } from '../processes.ts'
import type { ProcessInfo } from '../processes.ts'

/** CPU time of one room in ms, by program. */
export interface CpuOfRoom {
  apiServer: number
  etcd: number
  operator: number
  /** Scheduler, controller manager, kubelets, clients: whatever else the machine did. */
  others: number
}

/** Counts from its making on. */
export class CpuMeter {
  readonly #pids: Readonly<Record<Exclude<keyof CpuOfRoom, 'others'>, number | undefined>>
  readonly #before: readonly ProcessInfo[] = listProcesses()

  constructor(pids: Readonly<Record<Exclude<keyof CpuOfRoom, 'others'>, number | undefined>>) {
    this.#pids = pids
  }

  perRoom(rooms: number): CpuOfRoom {
    const now = listProcesses()
    const used = (wanted: (pid: number) => boolean): number =>
      cpuMsBetween(
        this.#before,
        now.filter(({ pid }) => wanted(pid)),
      ) / rooms
    const { apiServer, etcd, operator } = this.#pids
    return {
      apiServer: used((pid) => pid === apiServer),
      etcd: used((pid) => pid === etcd),
      operator: used((pid) => pid === operator),
      others: used((pid) => ![apiServer, etcd, operator].includes(pid)),
    }
  }
}
