// SPDX-License-Identifier: Apache-2.0
// A machine elsewhere, as far as a cluster can tell: a network namespace whose only link leads to the node. Nothing of it
// goes through the host, so the host need not forward packets.

import { existsSync } from 'node:fs'
import { readlink } from 'node:fs/promises'
import { spawnChild, waitFor } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import type { Cluster } from './cluster.ts'
import { ClusterError } from './errors.ts'
import { runProgram } from './programs.ts'

/** The client's end of the link, for `tc` and the like. */
export const CLIENT_LINK = 'eth0'

const START_WITHIN_MS = 10_000
const COUNT = 64

/** Disposing of it ends what runs in it and removes the link. */
export class Client implements AsyncDisposable {
  /** Its own address, routed by the node. */
  readonly address: string
  readonly #holder: Child
  readonly #unlink: () => Promise<void>

  private constructor(holder: Child, address: string, unlink: () => Promise<void>) {
    this.#holder = holder
    this.address = address
    this.#unlink = unlink
  }

  /**
   * Attaches a client to the node.
   * @param number 0 to 63, another one for each client of a cluster
   */
  static async attach(cluster: Cluster, number = 0): Promise<Client> {
    const init = await cluster.initPid()
    if (init === undefined || !Number.isInteger(number) || number < 0 || number >= COUNT) {
      throw new ClusterError(
        `client ${number} cannot be attached to ${cluster.name}`,
        `The cluster must be up, and clients have numbers from 0 to ${COUNT - 1}.`,
      )
    }
    const holder = spawnChild({ name: 'client', command: 'unshare', args: ['--net', 'sleep', 'infinity'], env: {} })
    try {
      await holding(holder)
      const [nodeSide, address] = [1, 2].map((end) => `${cluster.network.clients}.${number * 4 + end}`)
      await link(holder.pid ?? 0, init, { number, nodeSide: nodeSide ?? '', address: address ?? '' })
      const unlink = async (): Promise<void> => void (await inside(init, 'link', 'delete', 'dev', linkOf(number)))
      return new Client(holder, address ?? '', unlink)
    } catch (error) {
      await holder.stop()
      throw error
    }
  }

  /** The command line that runs a program in the client's network. */
  command(program: string, args: readonly string[] = []): [string, string[]] {
    return ['nsenter', [`--net=/proc/${this.#holder.pid ?? 0}/ns/net`, '--', program, ...args]]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // By itself it would go with the network namespace, which lives as long as the last connection that nobody answers.
    // Where this fails the node has gone, and the link with it; a link that stays is named when the next client is attached.
    await this.#unlink().catch(() => undefined)
    await this.#holder.stop()
  }
}

/** Waits until the process has a network namespace of its own. */
async function holding({ pid = 0 }: Child): Promise<void> {
  const ours = await readlink('/proc/self/ns/net')
  await waitFor(async () => (await readlink(`/proc/${pid}/ns/net`).catch(() => ours)) !== ours, {
    what: "the client's network namespace",
    deadlineMs: START_WITHIN_MS,
    everyMs: 10,
  })
}

interface Ends {
  number: number
  nodeSide: string
  address: string
}

/** The node's end of a client's link. */
const linkOf = (number: number): string => `client${number}`

/** Runs `ip` in the network namespace of a process. */
async function inside(pid: number, ...args: string[]): Promise<string> {
  return await runProgram('nsenter', [`--net=/proc/${pid}/ns/net`, 'ip', ...args])
}

async function link(client: number, node: number, { number, nodeSide, address }: Ends): Promise<void> {
  const peer = linkOf(number)
  const isFree = async (): Promise<boolean> =>
    await inside(node, 'link', 'show', 'dev', peer).then(
      () => false,
      () => true,
    )
  // The kernel takes the link of a client that was killed away some time after its end.
  await waitFor(isFree, { what: `the end of the earlier ${peer}`, deadlineMs: START_WITHIN_MS, everyMs: 50 })
  const ends = [CLIENT_LINK, 'netns', String(client), 'type', 'veth', 'peer', 'name', peer, 'netns', String(node)]
  await runProgram('ip', ['link', 'add', ...ends])
  await inside(node, 'address', 'add', `${nodeSide}/30`, 'dev', peer)
  await inside(node, 'link', 'set', peer, 'up')
  await inside(client, 'link', 'set', 'lo', 'up')
  await inside(client, 'address', 'add', `${address}/30`, 'dev', CLIENT_LINK)
  // A link-local address appears seconds after its link, and Chromium then aborts its requests. IPv6 may be off.
  if (existsSync('/proc/sys/net/ipv6')) await inside(client, 'link', 'set', CLIENT_LINK, 'addrgenmode', 'none')
  await inside(client, 'link', 'set', CLIENT_LINK, 'up')
  await inside(client, 'route', 'add', 'default', 'via', nodeSide)
}
