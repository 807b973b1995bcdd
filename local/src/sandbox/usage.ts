// SPDX-License-Identifier: Apache-2.0
// Measures a running sandbox through its own /proc, which lists all of its processes and no others. Processes end while
// they are read, so a file that cannot be read counts as zero.

import { readdir, readFile, readlink, stat, statfs } from 'node:fs/promises'
import { markedProcesses } from '@nestri/runtime'
import { find } from './find.ts'

const KIB = 1024
const BLOCK_BYTES = 512
const TMPFS = 0x0102_1994

/** The /proc of the sandbox whose processes have this mark, or undefined if it does not run. */
export async function findSandboxProc(mark: string): Promise<string | undefined> {
  const pidsOf = async (pid: number): Promise<string[]> =>
    /^NSpid:\t(.*)/m.exec(await textOf(`/proc/${pid}/status`))?.[1]?.split('\t') ?? []
  const depth = (await pidsOf(process.pid)).length + 1
  for (const pid of markedProcesses(mark)) {
    const pids = await pidsOf(pid)
    // The runner is pid 2. Pid 1 still has the host's root while it sets the sandbox up.
    if (pids.length === depth && pids.at(-1) === '2') return `/proc/${pid}/root/proc`
  }
  return undefined
}

/**
 * The memory of a sandbox that the kernel cannot drop, swap included. The exact count is expensive, so a cheap upper bound
 * is returned if that is below `exactFromBytes`.
 */
export async function memoryBytes(proc: string, exactFromBytes: number): Promise<number> {
  const folders = await processFolders(proc)
  const statuses = await textsOf(folders, 'status')
  const machine = [await textOf('/proc/meminfo')]
  const bound = (sum(statuses, 'RssAnon|VmSwap') + sum(machine, 'Shmem')) * KIB
  if (bound < exactFromBytes) return bound
  // A process that shares its pages with a forked one has its part of them here.
  const exact = (await textsOf(folders, 'smaps_rollup')).map((text, at) => text || (statuses[at] ?? ''))
  const shared = Math.max(sum(exact, 'Pss_Shmem|RssShmem') * KIB, await memoryFileBytes(folders))
  return sum(exact, 'Pss_Anon|SwapPss|RssAnon|VmSwap') * KIB + shared
}

/** An estimate of what a sandbox has written into `folders` since a time. */
export async function writtenBytes(proc: string, folders: readonly string[], sinceUnixMs: number): Promise<number> {
  const since = `@${(sinceUnixMs / 1000).toFixed(3)}`
  const blocks = await find([...folders, '-xdev', '-newerct', since, '-printf', String.raw`%b\0`])
  // Files show what fallocate reserves, and the counters show what went into deleted or hidden files.
  const counted = sum(await textsOf(await processFolders(proc), 'io'), 'write_bytes')
  return Math.max(counted, total(blocks.map(Number)) * BLOCK_BYTES)
}

/** The content of memfds and of tmpfs mounts that the host does not have, those of nested sandboxes included. */
async function memoryFileBytes(folders: readonly string[]): Promise<number> {
  const sizes = new Map<string, number>()
  for (const { device } of await tmpfsMounts('/proc/self')) sizes.set(device, 0)
  for (const folder of folders) {
    for (const { device, path } of await tmpfsMounts(folder)) {
      const found = sizes.has(device) ? undefined : await orNone(statfs(`${folder}/root${path}`))
      if (found?.type === TMPFS) sizes.set(device, (found.blocks - found.bfree) * found.bsize)
    }
    for (const name of (await orNone(readdir(`${folder}/fd`))) ?? []) {
      const path = `${folder}/fd/${name}`
      const file = (await orNone(readlink(path)))?.startsWith('/memfd:') ? await orNone(stat(path)) : undefined
      if (file !== undefined) sizes.set(`memfd ${file.ino}`, file.blocks * BLOCK_BYTES)
    }
  }
  return total([...sizes.values()])
}

async function tmpfsMounts(folder: string): Promise<{ device: string; path: string }[]> {
  const lines = (await textOf(`${folder}/mountinfo`)).matchAll(/^\d+ \d+ (\S+) \S+ (\S+) .* - tmpfs /gm)
  return [...lines].map(([, device = '', path = '']) => ({ device, path }))
}

async function processFolders(proc: string): Promise<string[]> {
  return ((await orNone(readdir(proc))) ?? []).flatMap((name) => (/^\d+$/.test(name) ? `${proc}/${name}` : []))
}

/** One after the other, because thousands at once would use up the launcher's descriptors. */
async function textsOf(folders: readonly string[], name: string): Promise<string[]> {
  const texts: string[] = []
  for (const folder of folders) texts.push(await textOf(`${folder}/${name}`))
  return texts
}

async function textOf(file: string): Promise<string> {
  return (await orNone(readFile(file, 'utf8'))) ?? ''
}

async function orNone<T>(reading: Promise<T>): Promise<T | undefined> {
  return await reading.catch(() => undefined)
}

function sum(texts: readonly string[], fields: string): number {
  const lines = texts.join('\n').matchAll(new RegExp(String.raw`^(?:${fields}):\s+(\d+)`, 'gm'))
  return total([...lines].map(([, value]) => Number(value)))
}

function total(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0)
}
