// SPDX-License-Identifier: Apache-2.0
// Brings a cluster up: programs, namespaces, link, and then waits for the supervisor inside of them to say that the node
// is ready.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync } from 'node:fs'
import { chown, copyFile, mkdir, realpath } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { lock, waitFor } from '@nestri/runtime'
import { ensureTools } from '../tools/ensure-tools.ts'
import { readConfig } from '../tools/config.ts'
import { machineCgroups, makeCgroup } from './cgroups.ts'
import { Cluster } from './cluster.ts'
import { NODE_PROGRAMS } from './components.ts'
import { removeCluster, stopNode } from './down.ts'
import { ClusterError } from './errors.ts'
import { cgroupOf, checkName, DEFAULT_NAME, folderOf, pathsOf } from './layout.ts'
import type { NodeSpec } from './layout.ts'
import { lastLines } from './logs.ts'
import { chooseNetwork, handOver, makeLink } from './network.ts'
import { pauseArchive } from './pause-image.ts'
import { initOf, SUPERVISOR } from './processes.ts'
import { requireCapabilities, requirePrograms, requireRoot, snapshotterFor } from './requirements.ts'
import { readJson, writeJson } from './status.ts'
import type { NodeStatus } from './status.ts'

export interface UpOptions {
  /** Default `nestri`. */
  name?: string
  /** Whether services of type LoadBalancer get addresses (default yes). */
  loadBalancer?: boolean
  /** Whether the API server writes `log/audit.log`, one line for each request (default no). */
  audit?: boolean
  /** Start a device plugin with two devices of the resource `example.com/resource` (default no). */
  devicePlugin?: boolean
  /** Start a DRA driver, `test-driver.cdi.k8s.io`, with two devices (default no). */
  dra?: boolean
  /** Who gets the kubeconfig (default root). */
  owner?: { uid: number; gid: number } | undefined
  /** Gets a line for each step. */
  log?: (line: string) => void
  signal?: AbortSignal
}

/** There where the kernel has br_netfilter. It is not loaded for this: that would change the host's own bridges. */
const BRIDGE_FILTER = '/proc/sys/net/bridge/bridge-nf-call-iptables'
const INIT_WITHIN_MS = 20_000
/** From the start of the first component; a machine may be busy with compiling. */
const READY_WITHIN_MS = 240_000
/** A component that ended so often before the node was ready will not become ready. */
const MANY_RESTARTS = 4

/**
 * Brings a cluster up, or joins one that is up. When it fails or is called off, only logs are left.
 * @throws {ClusterError} in words for a user
 */
export async function upCluster(options: UpOptions = {}): Promise<Cluster> {
  const { log = () => undefined, signal } = options
  const name = checkName(options.name ?? DEFAULT_NAME)
  requireRoot(process.getuid?.() ?? 0)
  await requireCapabilities()
  requirePrograms()
  const onWait = (): void => log(`somebody else is bringing ${name} up or down; waiting`)
  await using _ = await lock(`cluster-${name}`, { onWait, signal })
  const cluster = (await joined(name, log)) ?? (await created(name, options))
  const { owner } = options
  if (owner !== undefined) await chown(cluster.kubeconfig, owner.uid, owner.gid)
  if (options.devicePlugin === true) await cluster.startDevicePlugin()
  if (options.dra === true) await cluster.startDraDriver()
  return cluster
}

/** The cluster that is up already; what is left of one that is not is removed. */
async function joined(name: string, log: (line: string) => void): Promise<Cluster | undefined> {
  const running = (await initOf(folderOf(name))) !== undefined
  const status = await readJson<NodeStatus>(pathsOf(folderOf(name)).status)
  if (running && status?.phase === 'ready') {
    log(`${name} is up already`)
    return await Cluster.open(name)
  }
  if (await removeCluster(name)) log(`removed what was left of an earlier ${name}`)
  return undefined
}

async function created(name: string, options: UpOptions): Promise<Cluster> {
  const { signal } = options
  try {
    const spec = await prepare(name, options)
    const init = await startNamespaces(spec)
    await ready(spec, init, options)
    return new Cluster(spec)
  } catch (error) {
    await stopNode(name)
    if (signal?.aborted === true) await removeCluster(name)
    throw error
  }
}

async function prepare(name: string, options: UpOptions): Promise<NodeSpec> {
  const { log = () => undefined, signal, loadBalancer = true, audit = false } = options
  const names = [...NODE_PROGRAMS, 'cni', 'kubectl', 'test-driver', 'sample-device-plugin']
  const tools = await ensureTools(names, { log, ...(signal !== undefined && { signal }) })
  const cache = join(readConfig().cacheRoot, 'kube')
  const archive = await pauseArchive(cache, process.arch === 'arm64' ? 'arm64' : 'amd64')
  signal?.throwIfAborted()
  const folder = folderOf(name)
  await mkdir(folder, { recursive: true, mode: 0o755 })
  // Between choosing addresses and using them nobody else may choose.
  await using _ = await lock('cluster-addresses', { signal })
  const network = await chooseNetwork()
  // Others than root need it too, and root's cache is closed to them.
  const kubectl = join(folder, 'kubectl')
  await copyFile(tools.bin('kubectl'), kubectl)
  const programs = Object.fromEntries(names.filter((one) => one !== 'cni').map((one) => [one, tools.bin(one)]))
  const clone = await realpath(fileURLToPath(new URL('../../../../', import.meta.url)))
  const spec: NodeSpec = {
    name,
    folder,
    network,
    programs: { ...programs, kubectl },
    cniPlugins: dirname(tools.bin('bridge')),
    pauseArchive: archive,
    cgroup: cgroupOf(name),
    snapshotter: await snapshotterFor(folder),
    bridgeFilter: existsSync(BRIDGE_FILTER),
    loadBalancer,
    audit,
    visible: [folder, clone, process.execPath, cache],
  }
  await mkdir(pathsOf(folder).logs, { recursive: true })
  await writeJson(pathsOf(folder).spec, spec)
  await makeCgroup(await machineCgroups(), spec.cgroup)
  await makeLink(name, network)
  return spec
}

/** Starts the supervisor as the second process of new namespaces and gives them the link. Returns their first process. */
async function startNamespaces(spec: NodeSpec): Promise<number> {
  const { name, folder } = spec
  const out = openSync(join(pathsOf(folder).logs, 'supervisor.log'), 'a')
  const spaces = ['--net', '--mount', '--pid', '--uts', '--fork', '--mount-proc', '--propagation', 'private']
  const supervisor = [process.execPath, '--conditions=source', '--disable-warning=ExperimentalWarning', SUPERVISOR]
  const child = spawn('unshare', [...spaces, '--kill-child', 'tini', '-g', '--', ...supervisor, folder], {
    cwd: '/',
    detached: true,
    stdio: ['ignore', out, out],
  })
  closeSync(out)
  await once(child, 'spawn')
  child.unref()
  const running = async (): Promise<number | undefined> => {
    if (child.exitCode !== null) throw await startupError(spec, undefined, 'it ended before it began')
    return await initOf(folder)
  }
  const init = await waitFor(running, { what: "the node's init", deadlineMs: INIT_WITHIN_MS })
  await handOver(name, init)
  return init
}

/** Waits for the node and tells each component that becomes ready. */
async function ready(spec: NodeSpec, init: number, { log = () => undefined, signal }: UpOptions): Promise<void> {
  const startedMs = performance.now()
  const reported = new Set<string>()
  const seconds = (): string => ((performance.now() - startedMs) / 1000).toFixed(1)
  let last: NodeStatus | undefined
  const isReady = async (): Promise<boolean> => {
    last = (await readJson<NodeStatus>(pathsOf(spec.folder).status)) ?? last
    for (const { name, state } of last?.components ?? []) {
      if (state !== 'ready' || reported.has(name)) continue
      reported.add(name)
      log(`${name} is ready after ${seconds()} s`)
    }
    await throwIfFailed(spec, init, last)
    return last?.phase === 'ready'
  }
  const options = { what: 'a ready node', deadlineMs: READY_WITHIN_MS, everyMs: 100, ...(signal && { signal }) }
  await waitFor(isReady, options).catch(async (error: unknown) => {
    signal?.throwIfAborted()
    throw error instanceof ClusterError
      ? error
      : await startupError(spec, last, 'the node did not become ready in time')
  })
  log(`the node is ready after ${seconds()} s`)
}

async function throwIfFailed(spec: NodeSpec, init: number, status: NodeStatus | undefined): Promise<void> {
  const worst = status?.components.find(({ restarts, state }) => restarts >= MANY_RESTARTS && state !== 'ready')
  if (worst !== undefined)
    throw await startupError(spec, status, `${worst.name} ended ${worst.restarts} times (${worst.lastEnd})`)
  if (status?.phase === 'failed') throw await startupError(spec, status, status.problem)
  if (!existsSync(`/proc/${init}`)) throw await startupError(spec, status, 'the node ended')
}

/** The failure with the last words of the component that is to blame. */
async function startupError(spec: NodeSpec, status: NodeStatus | undefined, why: string): Promise<ClusterError> {
  const blamed = status?.components
    .filter(({ state }) => state !== 'ready')
    .toSorted((a, b) => b.restarts - a.restarts)[0]
  const { logs } = pathsOf(spec.folder)
  const component = blamed?.name ?? 'supervisor'
  const lines = await lastLines(join(logs, `${component}.log`), 12)
  const output = lines.map((line) => `  | ${line}`).join('\n')
  return new ClusterError(
    `the cluster ${spec.name} cannot be brought up: ${why}`,
    `The last lines of ${component}:\n${output}\nAll logs are in ${logs}; \`npm run cluster -- down --name ${spec.name}\` removes them.`,
  )
}
