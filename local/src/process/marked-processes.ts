// SPDX-License-Identifier: Apache-2.0
// Finds and ends the processes of a run by their NESTRI_RUN_ID, which starts with the mark from `markOf`
// (plan/plan-input.ts).

import { WINE_SERVICES } from '@nestri/protocol'
import { markedProcesses, pause, processEntry, programOf, signalAll } from '@nestri/runtime'

const POLL_MS = 50
const KILL_MS = 2_000

/** Waits until the processes of a run have ended; ends them after `graceMs` with SIGTERM, and those that stay with SIGKILL. */
export async function endMarkedProcesses(runId: string, { graceMs }: { graceMs: number }): Promise<void> {
  if (await gone(runId, graceMs)) return
  signalAll(processesOf(runId), 'SIGTERM')
  if (await gone(runId, KILL_MS)) return
  signalAll(processesOf(runId), 'SIGKILL')
  await gone(runId, KILL_MS)
}

/** When a process was started, in clock ticks since boot as text: with the pid it names a process for ever (proc(5)). */
export function startTimeOf(pid: number): string | undefined {
  return processEntry(pid)?.startTime
}

/** The processes of a run, without Wine's services: programs outside the room may be using those. */
export function processesOf(runId: string): number[] {
  return markedProcesses(runId).filter((pid) => !WINE_SERVICES.includes(programOf(pid)))
}

async function gone(runId: string, ms: number): Promise<boolean> {
  const end = performance.now() + ms
  while (processesOf(runId).length > 0) {
    if (performance.now() >= end) return false
    await pause(POLL_MS)
  }
  return true
}
