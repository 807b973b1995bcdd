// SPDX-License-Identifier: Apache-2.0
// The cgroup that all pods of a node are under: one to limit and one to remove. With version 1 it lies in each hierarchy,
// with version 2 there is one.

import { mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf, waitFor } from '@nestri/runtime'
import { ClusterError } from './errors.ts'

/** Mounted hierarchies, and which of the two versions the kubelet will use. */
export interface Cgroups {
  version: 1 | 2
  mounts: string[]
  /** A version 2 hierarchy beside version 1 ones: without controllers, but runc makes cgroups there too. */
  beside: string[]
}

/** What pods need of a version 2 hierarchy. */
const CONTROLLERS = ['cpuset', 'cpu', 'io', 'memory', 'pids']
const REMOVE_WITHIN_MS = 10_000

/**
 * Reads the hierarchies from the text of /proc/mounts.
 * @throws {ClusterError} where there is none
 */
export function readCgroups(mounts: string): Cgroups {
  const found = mounts
    .split('\n')
    .map((line) => line.split(' '))
    .map(([, folder = '', type = '']) => ({ folder, type }))
    .filter(({ folder }) => folder.startsWith('/sys/fs/cgroup'))
  const of = (type: string): string[] => found.filter((one) => one.type === type).map(({ folder }) => folder)
  const [old, unified] = [of('cgroup'), of('cgroup2')]
  if (old.length > 0) return { version: 1, mounts: old, beside: unified }
  if (unified.length > 0) return { version: 2, mounts: unified.slice(0, 1), beside: [] }
  throw new ClusterError(
    'there is no cgroup file system under /sys/fs/cgroup',
    'Mount it, or start the container that this runs in with its cgroups (docker run --privileged --cgroupns=host).',
  )
}

/** The hierarchies of this machine. */
export async function machineCgroups(): Promise<Cgroups> {
  return readCgroups(await readFile('/proc/mounts', 'utf8'))
}

/** Makes the cgroup `name`. */
export async function makeCgroup({ version, mounts }: Cgroups, name: string): Promise<void> {
  for (const mount of mounts) {
    if (version === 2) await delegate(mount)
    await mkdir(join(mount, name), { recursive: true }).catch((error: unknown) => {
      throw new ClusterError(
        `the cgroup ${join(mount, name)} cannot be made: ${messageOf(error)}`,
        'Inside of a container, start it with --privileged --cgroupns=host.',
      )
    })
    // A new cpuset is empty in version 1, and nothing can be put into it.
    for (const file of version === 1 ? ['cpuset.cpus', 'cpuset.mems'] : []) {
      const value = await readFile(join(mount, file), 'utf8').catch(() => '')
      if (value !== '') await writeFile(join(mount, name, file), value)
    }
  }
}

/** Lets children of a version 2 root have the controllers that pods need. */
async function delegate(root: string): Promise<void> {
  const readList = async (file: string): Promise<string[]> =>
    (await readFile(join(root, file), 'utf8')).trim().split(/\s+/)
  const [has, gives] = [await readList('cgroup.controllers'), await readList('cgroup.subtree_control')]
  for (const controller of CONTROLLERS) {
    if (gives.includes(controller)) continue
    const problem = has.includes(controller)
      ? await writeFile(join(root, 'cgroup.subtree_control'), `+${controller}`).then(() => '', messageOf)
      : 'the kernel or the container does not offer it'
    if (problem !== '') {
      throw new ClusterError(
        `the cgroup controller ${controller} cannot be given to pods: ${problem}`,
        `Move the processes of ${root}/cgroup.procs into a child cgroup first (inside of a container), or use the host's cgroups (docker run --cgroupns=host).`,
      )
    }
  }
}

/** Removes the cgroup `name` with all that is under it, once the processes in it are gone. Returns whether there was one. */
export async function removeCgroup({ mounts, beside }: Cgroups, name: string): Promise<boolean> {
  const removed = await Promise.all(
    [...mounts, ...beside].map(async (mount) => {
      const folder = join(mount, name)
      let found = false
      await waitFor(
        async () => {
          const before = await folders(folder)
          found ||= before.length > 0
          for (const one of before) await rmdir(one).catch(() => undefined)
          return (await folders(folder)).length === 0
        },
        { what: `the removal of ${folder}`, deadlineMs: REMOVE_WITHIN_MS },
      )
      return found
    }),
  )
  return removed.some((one) => one)
}

/** A folder with all folders under it, the deepest first; empty where there is none. */
async function folders(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => undefined)
  if (entries === undefined) return []
  const below = await Promise.all(
    entries.filter((entry) => entry.isDirectory()).map((entry) => folders(join(folder, entry.name))),
  )
  return [...below.flat(), folder]
}
