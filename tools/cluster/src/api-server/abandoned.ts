// SPDX-License-Identifier: Apache-2.0
// Temporary folders whose programs were killed: a control plane's data take 100 MB and more, and nobody else removes them.

import { readdir, readFile, readlink, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

const OWNER = 'owner'

/** Notes in a folder to which process it belongs. */
export async function claimFolder(folder: string, pid: number = process.pid): Promise<void> {
  await writeFile(join(folder, OWNER), JSON.stringify(await identityOf(pid)))
}

/** Removes the folders below `parent`, with names that begin with `prefix`, whose processes have ended. */
export async function removeAbandoned(parent: string, prefix: string): Promise<void> {
  const names = (await readdir(parent)).filter((name) => name.startsWith(prefix))
  await Promise.all(
    names.map(async (name) => {
      const folder = join(parent, name)
      if (await isAbandoned(folder)) await rm(folder, { recursive: true, force: true })
    }),
  )
}

interface Owner {
  pid: number
  /** Processes of other containers have numbers of their own: nothing is known of those. */
  namespace: string
  /** When it started, in ticks since the machine did: numbers are used again. */
  started: string
}

async function identityOf(pid: number): Promise<Owner> {
  const [stat, namespace] = await Promise.all([readFile(`/proc/${pid}/stat`, 'utf8'), readlink('/proc/self/ns/pid')])
  // The name of the program, in parentheses, may hold anything. What follows begins with field 3; the time is field 22.
  const started = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? ''
  return { pid, namespace, started }
}

async function isAbandoned(folder: string): Promise<boolean> {
  const text = await readFile(join(folder, OWNER), 'utf8').catch(() => '')
  // Somebody else's, or it is being made or removed right now.
  if (!text.endsWith('}')) return false
  const owner = JSON.parse(text) as Owner
  if (owner.namespace !== (await readlink('/proc/self/ns/pid'))) return false
  const now = await identityOf(owner.pid).catch(() => undefined)
  return now?.started !== owner.started
}
