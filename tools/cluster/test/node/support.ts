// SPDX-License-Identifier: Apache-2.0
// What tests of a node share: kubectl, a pod that serves, and a look at what a node leaves on its host.

import { execFile } from 'node:child_process'
import { access, open, readdir, readFile, readlink, realpath } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import type { Cluster } from '../../src/node/cluster.ts'

const execute = promisify(execFile)

/** Runs kubectl as the administrator of a cluster. */
export async function kubectl(cluster: Cluster, args: readonly string[]): Promise<string> {
  const { stdout } = await execute(cluster.program('kubectl'), ['--kubeconfig', cluster.kubeconfig, ...args], {
    timeout: 120_000,
  })
  return stdout.trim()
}

/** Applies objects. */
export async function apply(cluster: Cluster, ...objects: object[]): Promise<void> {
  const child = execute(cluster.program('kubectl'), ['--kubeconfig', cluster.kubeconfig, 'apply', '-f', '-'], {
    timeout: 60_000,
  })
  child.child.stdin?.end(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }))
  await child
}

/** The program of `serverPod`: answers HTTP on 8080 and UDP on 8081 with the pod's name. */
const SERVER = `
  const name = require('node:os').hostname()
  require('node:http').createServer((_, response) => response.end(name)).listen(8080)
  const socket = require('node:dgram').createSocket('udp4')
  socket.on('message', (_, { port, address }) => socket.send(name, port, address)).bind(8081)
  process.on('SIGTERM', () => process.exit(0))
`

/** A pod that runs this very Node with the host's libraries, so that no image but the sandbox's is needed. */
export async function serverPod(name: string, spec: object = {}, container: object = {}): Promise<object> {
  const node = await realpath(process.execPath)
  const folders = ['/usr', '/lib', '/lib64', dirname(node)]
  const volumes = folders.map((path, index) => ({ name: `host${index}`, hostPath: { path } }))
  const { volumeMounts = [], ...more } = container as { volumeMounts?: object[] }
  const own = volumes.map(({ name: volume, hostPath }) => ({ name: volume, mountPath: hostPath.path, readOnly: true }))
  const { volumes: moreVolumes = [], ...rest } = spec as { volumes?: object[] }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: {
      terminationGracePeriodSeconds: 2,
      containers: [
        {
          name: 'server',
          image: 'localhost/pause:1',
          command: [node, '-e', SERVER],
          readinessProbe: { httpGet: { path: '/', port: 8080 }, periodSeconds: 1 },
          volumeMounts: [...own, ...volumeMounts],
          ...more,
        },
      ],
      volumes: [...volumes, ...moreVolumes],
      ...rest,
    },
  }
}

/** Runs a piece of JavaScript in a server pod. */
export async function inPod(cluster: Cluster, pod: string, script: string): Promise<string> {
  return await kubectl(cluster, ['exec', pod, '--', await realpath(process.execPath), '-e', script])
}

/** Folders that programs of a node write to where they are not given their own. */
const WELL_KNOWN = ['/run/containerd', '/run/netns', '/run/cdi', '/var/lib/kubelet', '/var/lib/cni', '/var/log/pods']
const SETTINGS = [
  'vm/overcommit_memory',
  'vm/panic_on_oom',
  'kernel/panic',
  'kernel/panic_on_oops',
  'net/ipv4/ip_forward',
]

/** What of the host a node must not change. */
export async function hostState(): Promise<Record<string, unknown>> {
  const settings = SETTINGS.map(async (name) => [name, await readFile(`/proc/sys/${name}`, 'utf8')] as const)
  return {
    folders: await present(WELL_KNOWN),
    tmp: (await readdir('/tmp')).filter((name) => /^Dev-|cni|containerd|kube/.test(name)),
    settings: Object.fromEntries(await Promise.all(settings)),
  }
}

/** Everything on the host that carries a cluster's name. */
export async function traces(name: string): Promise<string[]> {
  const mounts = (await readFile('/proc/mounts', 'utf8'))
    .split('\n')
    .filter((line) => line.includes(`/cluster/${name}/`))
  const links = (await readdir('/sys/class/net')).filter((link) => link.endsWith(`-${name}`))
  const hierarchies = (await readdir('/sys/fs/cgroup')).map((one) => `/sys/fs/cgroup/${one}/nestri-${name}`)
  const cgroups = await present([`/sys/fs/cgroup/nestri-${name}`, ...hierarchies])
  const folders = await present([`/var/lib/nestri/cluster/${name}`])
  return [...mounts, ...links, ...cgroups, ...folders]
}

/** The namespaces of a process, such as `pid:[4026532000]`. */
export async function namespacesOf(pid: number): Promise<string[]> {
  return await Promise.all(['pid', 'net', 'mnt', 'uts'].map((kind) => readlink(`/proc/${pid}/ns/${kind}`)))
}

/** Numbers of the processes that are in one of the namespaces. */
export async function processesIn(namespaces: readonly string[]): Promise<string[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name))
  const found = await Promise.all(
    pids.map(async (pid) => {
      const own = await namespacesOf(Number(pid)).catch(() => [])
      return own.some((one) => namespaces.includes(one)) ? pid : undefined
    }),
  )
  return found.filter((pid) => pid !== undefined)
}

/**
 * Follows the processes that share a namespace with `pid`. The kernel gives a freed namespace's number to the next one,
 * which another test may create. So the PID namespace is held open. A network namespace would keep its interfaces that
 * way, so of the other namespaces only the present members count.
 */
export async function watchProcesses(pid: number): Promise<AsyncDisposable & { left: () => Promise<string[]> }> {
  const held = await open(`/proc/${pid}/ns/pid`)
  const namespaces = await namespacesOf(pid)
  const members = await processesIn(namespaces)
  return {
    left: async () => {
      const inside = await processesIn(namespaces.filter((one) => one.startsWith('pid:')))
      return (await processesIn(namespaces)).filter((one) => inside.includes(one) || members.includes(one))
    },
    [Symbol.asyncDispose]: async () => await held.close(),
  }
}

async function present(paths: readonly string[]): Promise<string[]> {
  const there = await Promise.all(
    paths.map((path) =>
      access(path).then(
        () => true,
        () => false,
      ),
    ),
  )
  return paths.filter((_, index) => there[index])
}
