// SPDX-License-Identifier: Apache-2.0
// A cluster of this machine that is up: how it is reached, what can be loaded into it and started in it.

import { waitFor } from '@nestri/runtime'
import { downCluster } from './down.ts'
import { ClusterError } from './errors.ts'
import { folderOf, NODE_NAME, pathsOf } from './layout.ts'
import type { NodeNetwork, NodeSpec } from './layout.ts'
import { initOf } from './processes.ts'
import { runProgram } from './programs.ts'
import { readJson, writeJson } from './status.ts'
import type { ComponentStatus, NodeStatus, Wanted } from './status.ts'

const LOAD_WITHIN_MS = 20 * 60_000
const COMPONENT_WITHIN_MS = 120_000

export class Cluster {
  readonly #spec: NodeSpec

  constructor(spec: NodeSpec) {
    this.#spec = spec
  }

  /**
   * A cluster that `up` made, whether or not it runs.
   * @throws {ClusterError} where there is none
   */
  static async open(name: string): Promise<Cluster> {
    const spec = await readJson<NodeSpec>(pathsOf(folderOf(name)).spec)
    if (spec === undefined) {
      throw new ClusterError(
        `there is no cluster ${name}`,
        `Bring it up with \`npm run cluster -- up --name ${name}\`.`,
      )
    }
    return new Cluster(spec)
  }

  get name(): string {
    return this.#spec.name
  }

  /** Name of the only node. */
  get nodeName(): string {
    return NODE_NAME
  }

  /** Where the host reaches host ports and node ports. */
  get nodeAddress(): string {
    return this.#spec.network.nodeAddress
  }

  /** All addresses; the host reaches pods, services and load balancers by theirs too. */
  get network(): NodeNetwork {
    return this.#spec.network
  }

  /** Path of the administrator's kubeconfig. */
  get kubeconfig(): string {
    return pathsOf(this.#spec.folder).kubeconfig
  }

  /** Folder with a log of each component, and `audit.log` where it was asked for. */
  get logs(): string {
    return pathsOf(this.#spec.folder).logs
  }

  /** What the node has for /tmp, /var/lib and /var/log, such as `root/var/log/pods`. */
  get root(): string {
    return pathsOf(this.#spec.folder).root
  }

  /** Path of a program that the node was made with, such as `kubectl`. */
  program(name: string): string {
    return this.#spec.programs[name] ?? name
  }

  /** The first process of the node's namespaces as the host numbers it, for nsenter; undefined where the node has ended. */
  async initPid(): Promise<number | undefined> {
    return await initOf(this.#spec.folder)
  }

  /** What the supervisor says; undefined where the node does not run. */
  async status(): Promise<NodeStatus | undefined> {
    if ((await this.initPid()) === undefined) return undefined
    return await readJson<NodeStatus>(pathsOf(this.#spec.folder).status)
  }

  /** Imports docker archives or OCI archives (tar files) so that pods can use their images without a registry. */
  async loadImages(archives: readonly string[], signal?: AbortSignal): Promise<void> {
    const { folder, snapshotter } = this.#spec
    const args = ['-a', pathsOf(folder).containerdSocket, '-n', 'k8s.io', 'images', 'import', '--local']
    for (const archive of archives) {
      await runProgram(this.program('ctr'), [...args, '--snapshotter', snapshotter, archive], {
        timeoutMs: LOAD_WITHIN_MS,
        ...(signal !== undefined && { signal }),
      })
    }
  }

  /** Gives an image that the node has a second name. */
  async tagImage(reference: string, alias: string): Promise<void> {
    const args = ['-a', pathsOf(this.#spec.folder).containerdSocket, '-n', 'k8s.io', 'images', 'tag', '--force']
    await runProgram(this.program('ctr'), [...args, '--local', reference, alias])
  }

  /** Names of the images that the node has. */
  async images(): Promise<string[]> {
    const args = ['-a', pathsOf(this.#spec.folder).containerdSocket, '-n', 'k8s.io', 'images', 'list', '-q']
    const names = (await runProgram(this.program('ctr'), args)).split('\n')
    return names.filter((name) => name !== '' && !name.startsWith('sha256:'))
  }

  /** Starts a device plugin with two devices of `example.com/resource`; each shows up as /tmp/Dev-1 or /tmp/Dev-2 in the pod. */
  async startDevicePlugin(): Promise<void> {
    await this.#startOptional({ devicePlugin: true }, 'device-plugin')
  }

  /** Starts the DRA driver `test-driver.cdi.k8s.io` with the devices device-00 and device-01. */
  async startDraDriver(): Promise<void> {
    await this.#startOptional({ dra: true }, 'dra-driver')
  }

  /** Ends it and removes all that it left. */
  async down(): Promise<void> {
    await downCluster(this.name)
  }

  async #startOptional(requested: Partial<Wanted>, component: string): Promise<void> {
    const { wanted } = pathsOf(this.#spec.folder)
    const before = (await readJson<Wanted>(wanted)) ?? { devicePlugin: false, dra: false }
    await writeJson(wanted, { ...before, ...requested })
    const isReady = ({ name, state }: ComponentStatus): boolean => name === component && state === 'ready'
    await waitFor(async () => (await this.status())?.components.some(isReady), {
      what: `the start of ${component}`,
      deadlineMs: COMPONENT_WITHIN_MS,
      everyMs: 100,
    })
  }
}
