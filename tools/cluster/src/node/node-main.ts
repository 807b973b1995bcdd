// SPDX-License-Identifier: Apache-2.0
// The supervisor inside of a node's namespaces: arranges what the node sees, starts its components in order, keeps them
// running, and runs the cluster's own controllers. It gets the cluster's folder as its only argument. When it ends, the
// kernel ends everything else in the node.

import { appendFileSync, mkdirSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { messageOf, pause, waitFor } from '@nestri/runtime'
import { ApiClient } from '../api-server/client.ts'
import { issue, makeCa, makeKeyPair } from '../pki/certificates.ts'
import type { Credentials } from '../pki/certificates.ts'
import { kubeconfig } from '../pki/kubeconfig.ts'
import type { ClientConfig } from '../pki/kubeconfig.ts'
import { components } from './components.ts'
import type { ComponentName } from './components.ts'
import { configFiles, pkiFile } from './config-files.ts'
import { runController } from './controllers/controller.ts'
import { addressesOf, LOAD_BALANCER_PATHS, reconcileLoadBalancers } from './controllers/load-balancers.ts'
import { applyStorageClass, reconcileVolumes, VOLUME_PATHS } from './controllers/volumes.ts'
import { NODE_NAME, pathsOf } from './layout.ts'
import type { NodeSpec } from './layout.ts'
import { arrangeMounts } from './mounts.ts'
import { runProgram } from './programs.ts'
import { readJson, writeJsonNow } from './status.ts'
import type { NodeStatus, Wanted } from './status.ts'
import { Supervised } from './supervised.ts'

const LINK_WITHIN_MS = 60_000
const NODE_WITHIN_MS = 600_000
const CERTIFICATE_DAYS = 365

/** Kubernetes' users: name and groups. */
const USERS: Record<string, [string, string[]]> = {
  'controller-manager': ['system:kube-controller-manager', []],
  scheduler: ['system:kube-scheduler', []],
  node: [`system:node:${NODE_NAME}`, ['system:nodes']],
  proxy: ['system:kube-proxy', []],
  'apiserver-kubelet': ['apiserver-kubelet', ['system:masters']],
  dns: ['nestri-dns', ['system:masters']],
  controllers: ['nestri-cluster', ['system:masters']],
}

class Node {
  readonly #spec: NodeSpec
  readonly #end = new AbortController()
  readonly #running = new Map<ComponentName, Supervised>()
  readonly #status: NodeStatus = {
    phase: 'starting',
    problem: '',
    startedAtMs: Date.now(),
    readyAtMs: 0,
    components: [],
  }

  constructor(spec: NodeSpec) {
    this.#spec = spec
  }

  /** Starts everything and goes on until the process is ended. */
  async run(): Promise<void> {
    const { folder } = this.#spec
    try {
      mkdirSync(pathsOf(folder).logs, { recursive: true })
      this.#writeStatus()
      await this.#prepare()
      const client = await this.#writePki()
      await this.#startAll(client)
      this.#status.phase = 'ready'
      this.#status.readyAtMs = Date.now()
      this.#writeStatus()
      await this.#serve(client)
    } catch (error) {
      this.#status.phase = 'failed'
      this.#status.problem = messageOf(error)
      this.#writeStatus()
      throw error
    }
  }

  /** Network, file systems and configuration. */
  async #prepare(): Promise<void> {
    const { folder, network, visible } = this.#spec
    const { root, config, etcd } = pathsOf(folder)
    await runProgram('hostname', [NODE_NAME])
    await arrangeMounts(root, visible)
    await mkdir(etcd, { recursive: true, mode: 0o700 })
    for (const path of ['/run/cdi', '/var/lib/kubelet/plugins/test-driver.cdi.k8s.io'])
      await mkdir(path, { recursive: true })
    for (const [name, content] of Object.entries(configFiles(this.#spec))) {
      await mkdir(dirname(join(config, name)), { recursive: true })
      await writeFile(join(config, name), content)
    }
    await waitFor(async () => await hasLink(), { what: 'the link to the host', deadlineMs: LINK_WITHIN_MS })
    await runProgram('ip', ['link', 'set', 'lo', 'up'])
    await runProgram('ip', ['address', 'add', `${network.nodeAddress}/${network.prefix}`, 'dev', 'eth0'])
    await runProgram('ip', ['link', 'set', 'eth0', 'up'])
    await runProgram('ip', ['route', 'add', 'default', 'via', network.hostAddress])
    await writeFile('/proc/sys/net/ipv4/ip_forward', '1')
  }

  /** Certificates and kubeconfigs of all components and of the user; returns what the own controllers use. */
  async #writePki(): Promise<ClientConfig> {
    const { folder, network } = this.#spec
    const days = CERTIFICATE_DAYS
    const ca = await makeCa({ commonName: 'nestri-cluster', days })
    const server = `https://${network.nodeAddress}:6443`
    await mkdir(pathsOf(folder).pki, { recursive: true, mode: 0o700 })
    const write = async (name: string, text: string): Promise<void> =>
      await writeFile(pkiFile(folder, name), text, { mode: 0o600 })
    const writePair = async (name: string, { certificatePem, keyPem }: Credentials): Promise<void> => {
      await write(`${name}.crt`, certificatePem)
      await write(`${name}.key`, keyPem)
    }
    await write('ca.crt', ca.certificatePem)
    const tokens = makeKeyPair()
    await write('tokens.pub', tokens.publicKeyPem)
    await write('tokens.key', tokens.keyPem)
    const names = ['localhost', 'kubernetes', 'kubernetes.default', 'kubernetes.default.svc']
    const sans = [network.nodeAddress, '127.0.0.1', network.apiService, ...names]
    await writePair('apiserver', await issue(ca, { commonName: 'kube-apiserver', sans, days }))
    const of = async (commonName: string, organization: string[]): Promise<Credentials> =>
      await issue(ca, { commonName, organization, days, sans: [network.nodeAddress, NODE_NAME] })
    for (const [name, [user, groups]] of Object.entries(USERS)) {
      const credentials = await of(user, groups)
      await writePair(name, credentials)
      await write(`${name}.kubeconfig`, kubeconfig({ server, caPem: ca.certificatePem, credentials }))
    }
    const admin = { server, caPem: ca.certificatePem, credentials: await of('admin', ['system:masters']) }
    await writeFile(pathsOf(folder).kubeconfig, kubeconfig(admin), { mode: 0o600 })
    return admin
  }

  /** Starts the components, each as soon as those that it needs are ready. */
  async #startAll(client: ClientConfig): Promise<void> {
    const api = new ApiClient(client)
    const control = async (): Promise<void> => {
      await this.#start('etcd')
      await this.#start('apiserver')
      await Promise.all([
        applyStorageClass(api),
        ...(['controller-manager', 'scheduler', 'proxy', 'dns'] as const).map(async (name) => await this.#start(name)),
      ])
    }
    const runtime = async (): Promise<void> => {
      await this.#start('containerd')
      await this.#import(this.#spec.pauseArchive)
    }
    const apiReady = async (): Promise<void> => {
      const what = 'the API server'
      await waitFor(() => this.#running.get('apiserver')?.status.state === 'ready', {
        what,
        deadlineMs: NODE_WITHIN_MS,
      })
    }
    const kubelet = async (): Promise<void> => {
      await Promise.all([runtime(), apiReady()])
      await this.#start('kubelet')
    }
    await Promise.all([control(), kubelet()])
    await waitFor(async () => await isUsable(api), { what: 'a ready node', deadlineMs: NODE_WITHIN_MS, everyMs: 200 })
    await api.close()
  }

  async #import(archive: string): Promise<void> {
    const { folder, programs, snapshotter } = this.#spec
    const args = ['-a', pathsOf(folder).containerdSocket, '-n', 'k8s.io', 'images', 'import', '--local']
    await runProgram(programs['ctr'] ?? 'ctr', [...args, '--snapshotter', snapshotter, archive])
  }

  async #start(name: ComponentName): Promise<void> {
    const supervised = new Supervised(components(this.#spec)[name], {
      onChange: () => this.#writeStatus(),
      signal: this.#end.signal,
    })
    this.#running.set(name, supervised)
    await supervised.start()
  }

  /** Controllers and optional components, for as long as the node lives. */
  async #serve(server: ClientConfig): Promise<void> {
    const api = new ApiClient(server)
    const { signal } = this.#end
    const log = (line: string): void => this.#log(line)
    const pool = addressesOf(this.#spec.network.loadBalancers)
    const reconcile = async (): Promise<void> => await reconcileVolumes(api)
    await Promise.all([
      runController({ server, paths: VOLUME_PATHS, reconcile, log, signal }),
      this.#spec.loadBalancer &&
        runController({
          server,
          paths: LOAD_BALANCER_PATHS,
          reconcile: async () => await reconcileLoadBalancers(api, pool),
          log,
          signal,
        }),
      this.#startWanted(),
    ])
  }

  /** Starts optional components when somebody asks for them. */
  async #startWanted(): Promise<void> {
    while (!this.#end.signal.aborted) {
      const wanted = await readJson<Wanted>(pathsOf(this.#spec.folder).wanted)
      if (wanted?.devicePlugin === true && !this.#running.has('device-plugin')) void this.#start('device-plugin')
      if (wanted?.dra === true && !this.#running.has('dra-driver')) void this.#start('dra-driver')
      await pause(500, this.#end.signal)
    }
  }

  #writeStatus(): void {
    this.#status.components = [...this.#running.values()].map(({ status }) => status)
    unlessDiskIsFull(() => writeJsonNow(pathsOf(this.#spec.folder).status, this.#status))
  }

  #log(line: string): void {
    const file = join(pathsOf(this.#spec.folder).logs, 'controllers.log')
    unlessDiskIsFull(() => appendFileSync(file, `${new Date().toISOString()} ${line}\n`))
  }
}

/** What is told and cannot be written must not end the node: it goes on when there is space again. */
function unlessDiskIsFull(write: () => void): void {
  try {
    write()
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`)
  }
}

async function hasLink(): Promise<boolean> {
  const links = await readFile('/proc/net/dev', 'utf8')
  return links.includes('eth0:')
}

/** The node is Ready, and the API server accepts pods in the default namespace, which takes a moment longer. */
async function isUsable(api: ApiClient): Promise<boolean> {
  interface NodeObject {
    status?: { conditions?: { type: string; status: string }[] }
  }
  const node = await api.request<NodeObject>('GET', `/api/v1/nodes/${NODE_NAME}`)
  const account = await api.request('GET', '/api/v1/namespaces/default/serviceaccounts/default')
  const ready = node.json.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')
  return ready === true && account.status === 200
}

const folder = process.argv[2] ?? ''
await new Node(JSON.parse(await readFile(pathsOf(folder).spec, 'utf8')) as NodeSpec).run()
