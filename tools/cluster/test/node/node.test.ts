// SPDX-License-Identifier: Apache-2.0
// A real node on this machine: what it serves, what it survives, and that nothing of it stays behind. Needs root.

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { access, readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { pause, waitFor } from '@nestri/runtime'
import { Client, CLIENT_LINK } from '../../src/node/client.ts'
import type { Cluster } from '../../src/node/cluster.ts'
import { downCluster } from '../../src/node/down.ts'
import { folderOf } from '../../src/node/layout.ts'
import { nodeProcesses } from '../../src/node/processes.ts'
import { upCluster } from '../../src/node/up.ts'
import {
  apply,
  hostState,
  inPod,
  kubectl,
  namespacesOf,
  processesIn,
  serverPod,
  traces,
  watchProcesses,
} from './support.ts'

const MAIN = fileURLToPath(new URL('../../src/main.ts', import.meta.url))
/** Machines that compile at the same time are slow. */
const TIMEOUT_MS = 120_000
const skip = process.getuid?.() === 0 ? false : 'a node needs root'
const within = (what: string): { what: string; deadlineMs: number; everyMs: number } => ({
  what,
  deadlineMs: TIMEOUT_MS,
  everyMs: 200,
})

/** Brings a cluster up and prints how long it took. */
async function timedUp(name: string, options: Parameters<typeof upCluster>[0] = {}): Promise<Cluster> {
  const startedMs = performance.now()
  const cluster = await upCluster({ name, ...options })
  console.log(`${name}: up in ${((performance.now() - startedMs) / 1000).toFixed(1)} s`)
  return cluster
}

async function timedDown(name: string): Promise<void> {
  const startedMs = performance.now()
  await downCluster(name)
  console.log(`${name}: down in ${((performance.now() - startedMs) / 1000).toFixed(1)} s`)
}

/** The answer of a URL; connections that are refused or reset are tried again. */
async function eventually(url: string): Promise<string> {
  const answer = async (): Promise<string | undefined> =>
    await fetch(url, { signal: AbortSignal.timeout(2_000) }).then(
      async (response) => await response.text(),
      () => undefined,
    )
  return await waitFor(answer, within(`an answer of ${url}`))
}

async function askUdp(address: string, port: number): Promise<string> {
  const socket = createSocket('udp4')
  try {
    const ask = async (): Promise<string | undefined> => {
      socket.send('?', port, address)
      const signal = AbortSignal.timeout(1_000)
      return await once(socket, 'message', { signal }).then(
        ([message]: Buffer[]) => message?.toString(),
        () => undefined,
      )
    }
    return await waitFor(ask, within(`an answer of ${address}:${port} over UDP`))
  } finally {
    socket.close()
  }
}

/** Kills the programs of a node that are called so. */
async function killIn(namespaces: readonly string[], programs: readonly string[]): Promise<void> {
  for (const pid of await processesIn(namespaces)) {
    const comm = (await readFile(`/proc/${pid}/comm`, 'utf8').catch(() => '')).trim()
    if (programs.includes(comm)) process.kill(Number(pid), 'SIGKILL')
  }
}

describe('a node', { skip }, () => {
  const name = 'test-a'
  let cluster: Cluster
  let hostBefore: unknown

  before(async () => {
    await downCluster(name)
    hostBefore = await hostState()
    cluster = await timedUp(name, { devicePlugin: true, dra: true })
  })
  after(async () => await downCluster(name))

  test('is ready, and bringing it up again changes nothing', async () => {
    const before = await cluster.initPid()
    const again = await upCluster({ name })
    assert.equal(await again.initPid(), before)
    const ready = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'
    assert.equal(await kubectl(cluster, ['get', 'node', cluster.nodeName, '-o', ready]), 'True')
  })

  test('serves pods to its host and to each other, by name, service, node port, host port and load balancer', async () => {
    const ports = [
      { containerPort: 8080, hostPort: 18080 },
      { containerPort: 8081, hostPort: 18081, protocol: 'UDP' },
    ]
    await apply(cluster, await serverPod('web', {}, { ports }), {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web' },
      spec: {
        type: 'LoadBalancer',
        selector: { app: 'web' },
        ports: [
          { name: 'tcp', port: 80, targetPort: 8080, nodePort: 30080 },
          { name: 'udp', port: 81, targetPort: 8081, nodePort: 30081, protocol: 'UDP' },
        ],
      },
    })
    await kubectl(cluster, ['wait', 'pod/web', '--for=condition=Ready', '--timeout=90s'])
    const address = await waitFor(
      async () =>
        (await kubectl(cluster, ['get', 'service', 'web', '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}'])) ||
        undefined,
      within('an address of the load balancer'),
    )
    const { nodeAddress } = cluster
    const vip = await kubectl(cluster, ['get', 'service', 'web', '-o', 'jsonpath={.spec.clusterIP}'])
    const podAddress = await kubectl(cluster, ['get', 'pod', 'web', '-o', 'jsonpath={.status.podIP}'])
    for (const at of [
      `${nodeAddress}:30080`,
      `${nodeAddress}:18080`,
      `${address}:80`,
      `${vip}:80`,
      `${podAddress}:8080`,
    ])
      assert.equal(await eventually(`http://${at}/`), 'web', at)
    for (const [at, port] of [
      [nodeAddress, 30081],
      [nodeAddress, 18081],
      [address, 81],
    ] as const)
      assert.equal(await askUdp(at, port), 'web', `${at}:${port}`)
    await apply(cluster, await serverPod('other'))
    await kubectl(cluster, ['wait', 'pod/other', '--for=condition=Ready', '--timeout=90s'])
    const script = `fetch('http://web.default.svc.cluster.local/').then((r) => r.text()).then(console.log)`
    for (const pod of ['web', 'other']) assert.equal(await inPod(cluster, pod, script), 'web')
    const outside = `require('node:dns').lookup('example.com', (error) => console.log(error.code))`
    assert.equal(await inPod(cluster, 'web', outside), 'ENOTFOUND')
  })

  test('serves a client elsewhere, whose only link leads to the node', async () => {
    await using client = await Client.attach(cluster)
    const url = `http://${cluster.nodeAddress}:30080/`
    const script = `fetch('${url}').then((r) => r.text()).then(console.log)`
    const [command, args] = client.command(process.execPath, ['-e', script])
    assert.equal((await promisify(execFile)(command, args, { timeout: 30_000 })).stdout, 'web\n')
    const [ip, routes] = client.command('ip', ['-br', 'address'])
    const { stdout } = await promisify(execFile)(ip, routes)
    assert.match(stdout, new RegExp(`${CLIENT_LINK}@.* ${client.address}/30`))
    assert.doesNotMatch(stdout, /10\.222\./)
  })

  test('gives a claim a folder that any user can write to, and removes it with the claim', async () => {
    await apply(
      cluster,
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'saves' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
      },
      await serverPod(
        'saver',
        {
          hostUsers: false,
          securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, runAsNonRoot: true },
          volumes: [{ name: 'saves', persistentVolumeClaim: { claimName: 'saves' } }],
        },
        { volumeMounts: [{ name: 'saves', mountPath: '/saves' }] },
      ),
    )
    await kubectl(cluster, ['wait', 'pod/saver', '--for=condition=Ready', '--timeout=90s'])
    await inPod(cluster, 'saver', `require('node:fs').writeFileSync('/saves/one', 'kept')`)
    const volume = await kubectl(cluster, ['get', 'pvc', 'saves', '-o', 'jsonpath={.spec.volumeName}'])
    const folder = `${cluster.root}/var/lib/nestri-volumes/${volume}`
    assert.equal(await readFile(`${folder}/one`, 'utf8'), 'kept')
    await kubectl(cluster, ['delete', 'pod/saver', 'pvc/saves', '--timeout=60s'])
    await waitFor(
      async () =>
        await access(folder).then(
          () => false,
          () => true,
        ),
      within('the end of the folder'),
    )
    await waitFor(
      async () => (await kubectl(cluster, ['get', 'pv', '-o', 'name'])) === '',
      within('the end of the volume'),
    )
  })

  test('gives pods devices of a device plugin and of a DRA driver', async () => {
    const resource = 'example.com/resource'
    const capacity = `jsonpath={.status.allocatable.example\\.com/resource}`
    await waitFor(
      async () => (await kubectl(cluster, ['get', 'node', cluster.nodeName, '-o', capacity])) === '2',
      within('two devices'),
    )
    const claim = { spec: { devices: { requests: [{ name: 'gpu', exactly: { deviceClassName: 'test' } }] } } }
    await apply(
      cluster,
      await serverPod('plugged', {}, { resources: { limits: { [resource]: '1' } } }),
      {
        apiVersion: 'resource.k8s.io/v1',
        kind: 'DeviceClass',
        metadata: { name: 'test' },
        spec: { selectors: [{ cel: { expression: `device.driver == 'test-driver.cdi.k8s.io'` } }] },
      },
      { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaimTemplate', metadata: { name: 'one' }, spec: claim },
      await serverPod(
        'claiming',
        { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'one' }] },
        { resources: { claims: [{ name: 'gpu' }] } },
      ),
    )
    await kubectl(cluster, ['wait', 'pod/plugged', 'pod/claiming', '--for=condition=Ready', '--timeout=90s'])
    // A clone in /tmp shows there as well: the pod's program comes from it.
    const list = `require('node:fs').readdirSync('/tmp').filter((name) => name.startsWith('Dev')).join()`
    assert.match(await inPod(cluster, 'plugged', `console.log(${list})`), /^Dev-[12]$/)
    await kubectl(cluster, ['delete', 'pod', 'plugged', 'claiming', '--timeout=60s'])
  })

  test('starts a component again when it dies, and pods live on', async () => {
    const namespaces = await namespacesOf((await cluster.initPid()) ?? 0)
    await killIn(namespaces, ['kubelet', 'etcd', 'containerd', 'kube-proxy', 'coredns'])
    const components = ['kubelet', 'etcd', 'containerd', 'proxy', 'dns']
    await waitFor(async () => {
      const status = await cluster.status()
      const back = status?.components.filter(
        ({ name: one, state, restarts }) => components.includes(one) && restarts > 0 && state === 'ready',
      )
      return back?.length === components.length
    }, within('the return of all components'))
    assert.equal(await eventually(`http://${cluster.nodeAddress}:30080/`), 'web')
    await apply(cluster, await serverPod('later'))
    await kubectl(cluster, ['wait', 'pod/later', '--for=condition=Ready', '--timeout=90s'])
  })

  test('another one stands beside it', async (t) => {
    t.after(async () => await downCluster('test-b'))
    const other = await timedUp('test-b')
    assert.notEqual(other.nodeAddress, cluster.nodeAddress)
    assert.equal(await kubectl(other, ['get', 'pods', '-o', 'name']), '')
    assert.equal(await eventually(`http://${cluster.nodeAddress}:30080/`), 'web')
    await timedDown('test-b')
    assert.deepEqual(await traces('test-b'), [])
    assert.equal(await eventually(`http://${cluster.nodeAddress}:30080/`), 'web')
  })

  test('leaves nothing behind', async () => {
    await using processes = await watchProcesses((await cluster.initPid()) ?? 0)
    assert.ok((await processes.left()).length > 10)
    await timedDown(name)
    assert.deepEqual(await processes.left(), [])
    assert.deepEqual(await traces(name), [])
    assert.deepEqual(await hostState(), hostBefore)
    assert.equal(await downCluster(name), false)
  })
})

describe('what is left of a node', { skip }, () => {
  const name = 'test-c'
  after(async () => await downCluster(name))

  for (const which of ['the first process', 'the supervisor', 'the one outside'] as const) {
    test(`is removed after ${which} was killed, and a new node can be brought up`, async () => {
      const cluster = await timedUp(name)
      await using watched = await watchProcesses((await cluster.initPid()) ?? 0)
      const found = await nodeProcesses(folderOf(name))
      const pid = found.find(({ innerPid }) =>
        which === 'the one outside'
          ? innerPid === undefined
          : which === 'the first process'
            ? innerPid === 1
            : (innerPid ?? 0) > 1,
      )?.pid
      process.kill(pid ?? 0, 'SIGKILL')
      await waitFor(async () => (await watched.left()).length === 0, within('the end of all processes'))
      assert.equal(await cluster.status(), undefined)
      await downCluster(name)
      assert.deepEqual(await traces(name), [])
    })
  }

  for (const [signal, what] of [
    ['SIGKILL', 'killed'],
    ['SIGINT', 'called off'],
  ] as const) {
    test(`is removed when \`up\` was ${what}`, async () => {
      const child = spawn(process.execPath, ['--conditions=source', MAIN, 'up', '--name', name], {
        stdio: ['ignore', 'ignore', 'pipe'],
      })
      let reported = ''
      child.stderr.on('data', (chunk: Buffer) => (reported += chunk.toString()))
      const exited = once(child, 'exit') as Promise<[number | null, string | null]>
      await waitFor(() => reported.includes('etcd is ready'), within('the start of etcd'))
      child.kill(signal)
      const [code, endedBy] = await exited
      if (signal === 'SIGKILL') {
        assert.equal(endedBy, 'SIGKILL')
        await downCluster(name)
      } else assert.equal(code, 130)
      assert.deepEqual(await nodeProcesses(folderOf(name)), [])
      assert.deepEqual(await traces(name), [])
    })
  }

  test('is its logs alone when a component keeps dying, and its name and last words are told', async () => {
    const over = new AbortController()
    const failed = upCluster({ name }).finally(() => over.abort())
    const killing = (async () => {
      while (!over.signal.aborted) {
        const [init] = (await nodeProcesses(folderOf(name))).filter(({ innerPid }) => innerPid === 1)
        const namespaces = init === undefined ? [] : await namespacesOf(init.pid).catch(() => [])
        // The first one is the pid namespace: surely the node's own.
        if (namespaces.length > 0) await killIn(namespaces.slice(0, 1), ['etcd'])
        await pause(20, over.signal)
      }
    })()
    await assert.rejects(failed, (error: Error & { hint?: string }) => {
      assert.match(error.message, /test-c cannot be brought up: etcd ended \d times \(signal SIGKILL\)/)
      assert.match(error.hint ?? '', /The last lines of etcd:\n {2}\| .*All logs are in /s)
      return true
    })
    await killing
    assert.deepEqual(await nodeProcesses(folderOf(name)), [])
    assert.deepEqual(await traces(name), [folderOf(name)])
  })
})
