// SPDX-License-Identifier: Apache-2.0
// What a machine must offer before a node can be started on it, and what is told where it does not.

import { readFile, statfs } from 'node:fs/promises'
import { findProgram } from '@nestri/runtime'
import { readConfig } from '../tools/config.ts'
import { ClusterError } from './errors.ts'

/** Programs of the system by the Debian package that brings them. */
const SYSTEM_PROGRAMS: Record<string, string> = {
  tini: 'tini',
  ip: 'iproute2',
  nft: 'nftables',
  iptables: 'iptables',
  conntrack: 'conntrack',
  unshare: 'util-linux',
  mount: 'mount',
}

/** What statfs(2) calls an overlay file system. */
const OVERLAY = 0x794c7630

/** Namespaces, mounts and network devices are root's. */
export function requireRoot(uid: number): void {
  if (uid === 0) return
  throw new ClusterError(
    'a cluster needs root: it makes namespaces, mounts, cgroups and a network device',
    'Run the command as root, or set KUBECONFIG to a cluster that you have.',
  )
}

/** What root lacks in a container that is not privileged, by the bit in Linux' sets of capabilities. */
const CAPABILITIES: Readonly<Record<string, bigint>> = { CAP_NET_ADMIN: 12n, CAP_SYS_ADMIN: 21n }

/** Root may do what root does elsewhere. */
export async function requireCapabilities(): Promise<void> {
  const missing = missingCapabilities(await readFile('/proc/self/status', 'utf8'))
  if (missing.length === 0) return
  throw new ClusterError(
    `a cluster needs ${missing.join(' and ')}, which root does not have here`,
    'Start the container with --privileged --cgroupns=host, or set KUBECONFIG to a cluster that you have.',
  )
}

/** The capabilities that the text of /proc/self/status lacks. Pure. */
export function missingCapabilities(status: string): string[] {
  const effective = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`)
  return Object.entries(CAPABILITIES)
    .filter(([, bit]) => ((effective >> bit) & 1n) === 0n)
    .map(([name]) => name)
}

/** All programs of the system are there. */
export function requirePrograms(): void {
  const path = readConfig().env['PATH'] ?? ''
  const isMissing = (program: string): boolean => findProgram(program, path) === undefined
  const missing = Object.entries(SYSTEM_PROGRAMS).flatMap(([program, name]) => (isMissing(program) ? [name] : []))
  if (missing.length === 0) return
  throw new ClusterError(
    `programs of the system are missing; they are in the packages ${missing.join(', ')}`,
    `Run \`npm run setup -- --for cluster\`, or apt-get install --no-remove ${missing.join(' ')}.`,
  )
}

/** How containers' file systems are put together in `folder`: an overlay cannot lie on an overlay. */
export async function snapshotterFor(folder: string): Promise<'overlayfs' | 'native'> {
  const { type } = await statfs(folder)
  return type === OVERLAY ? 'native' : 'overlayfs'
}
