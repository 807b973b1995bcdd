// SPDX-License-Identifier: Apache-2.0
// Finds and ends the processes of a node by what their command lines say, never by a remembered number. Only the first
// process of the node's pid namespace has to be ended: the kernel ends all others before that one is gone.

import { readdir, readFile } from 'node:fs/promises'
import { ownProgram, processEntry, waitFor } from '@nestri/runtime'

/** The program that runs inside of a node; the folder of its cluster is its only argument. */
export const SUPERVISOR: string = ownProgram('./node-main', import.meta.url)

const SUPERVISOR_NAME = /\/cluster\/src\/node\/node-main\.[jt]s$/
const END_WITHIN_MS = 30_000

/** A process of a node: unshare outside of it, tini as its first, and the supervisor. */
export interface NodeProcess {
  pid: number
  /** Number in the node's pid namespace, or undefined for the one outside. */
  innerPid: number | undefined
}

/** The processes that were started for the cluster in `folder`, as seen from the host. */
export async function nodeProcesses(folder: string): Promise<NodeProcess[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name))
  const found = await Promise.all(pids.map((pid) => processOf(Number(pid), folder)))
  return found.filter((one) => one !== undefined)
}

async function processOf(pid: number, folder: string): Promise<NodeProcess | undefined> {
  // It may end at any time.
  const line = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')
  const args = line.split('\0').slice(0, -1)
  if (args.at(-1) !== folder || !SUPERVISOR_NAME.test(args.at(-2) ?? '')) return undefined
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '')
  const numbers = /^NSpid:\s+(.*)$/m.exec(status)?.[1]?.split(/\s+/) ?? []
  return { pid, innerPid: numbers.length > 1 ? Number(numbers.at(-1)) : undefined }
}

/** The first process of the node's namespaces, or undefined where it does not run. */
export async function initOf(folder: string): Promise<number | undefined> {
  return (await nodeProcesses(folder)).find(({ innerPid }) => innerPid === 1)?.pid
}

/** Ends all processes of a node. Returns how many there were to end. */
export async function endNode(folder: string): Promise<number> {
  const found = await nodeProcesses(folder)
  const entries = found.flatMap(({ pid }) => processEntry(pid) ?? [])
  for (const { pid } of found) kill(pid)
  // The first process loses its command line at once, but exists until all others have ended.
  const areGone = (): boolean => entries.every(({ pid, startTime }) => processEntry(pid)?.startTime !== startTime)
  await waitFor(async () => areGone() && (await nodeProcesses(folder)).length === 0, {
    what: `the end of the node in ${folder}`,
    deadlineMs: END_WITHIN_MS,
  })
  return found.length
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // ESRCH: it went with another one.
  }
}
