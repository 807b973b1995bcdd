// SPDX-License-Identifier: Apache-2.0
// A real control plane for tests: etcd and kube-apiserver on loopback in a temporary folder, without root and without a
// node. Several run side by side. Nothing of one is left when it is disposed of; the next one removes what is left of those
// that were killed.

import { createReadStream, createWriteStream } from 'node:fs'
import type { WriteStream } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeExit, freePorts, spawnChild, waitFor } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import { issue, makeCa, makeKeyPair } from '../pki/certificates.ts'
import type { Credentials } from '../pki/certificates.ts'
import { kubeconfig } from '../pki/kubeconfig.ts'
import type { ClientConfig } from '../pki/kubeconfig.ts'
import { ensureTools } from '../tools/ensure-tools.ts'
import { claimFolder, removeAbandoned } from './abandoned.ts'
import { apiServerArguments, etcdArguments, GO_MEMORY } from './arguments.ts'
import { auditPolicy, parseAuditLog } from './audit.ts'
import type { AuditEvent, AuditLevel } from './audit.ts'
import { ApiClient } from './client.ts'
import type { ApiAnswer, RequestOptions } from './client.ts'

export interface ApiServerOptions {
  /** Keep an audit log at this level (default: none). */
  audit?: AuditLevel
  /** More flags for kube-apiserver: one with one value wins over ours, one with a list adds to it. */
  flags?: readonly string[]
  /** Gets a line now and then while the programs have to be built first. */
  log?: (line: string) => void
  signal?: AbortSignal
}

/** Who asks, to Kubernetes. */
export interface Identity {
  user: string
  groups?: readonly string[]
}

/** Cold disks and busy machines included; four seconds are usual. */
const READY_WITHIN_MS = 90_000
/** Another program may take the port between our look and the server's. */
const PORT_ATTEMPTS = 5
const ADMIN: Identity = { user: 'admin', groups: ['system:masters'] }
/** Beginning of the names of folders. */
const FOLDER = 'nestri-api-'
const ADDRESS_IN_USE = /address already in use/

/**
 * Starts a control plane and waits until it is ready. What it runs is built first where it is not there yet, unless
 * KUBEBUILDER_ASSETS names a folder with `etcd` and `kube-apiserver`.
 * @throws Error with the last words of the program that did not start
 */
export async function startApiServer(options: ApiServerOptions = {}): Promise<ApiServer> {
  const { signal, log } = options
  const tools = await ensureTools(['etcd', 'kube-apiserver'], {
    assets: true,
    ...(log && { log }),
    ...(signal && { signal }),
  })
  const programs = { etcd: tools.bin('etcd'), apiServer: tools.bin('kube-apiserver') }
  // Sockets in it: their paths are limited to 107 bytes, which a long TMPDIR would use up.
  const parent = tmpdir().length > 60 ? '/tmp' : tmpdir()
  await removeAbandoned(parent, FOLDER)
  const ca = await makeCa()
  const admin = await credentialsFor(ca, ADMIN)
  const folder = await mkdtemp(join(parent, FOLDER))
  const server = new ApiServer(folder, programs, { ca, admin }, options)
  try {
    await claimFolder(folder)
    await server.prepare()
    await server.start()
    return server
  } catch (error) {
    await server.stop()
    throw error
  }
}

async function credentialsFor(ca: Credentials, { user, groups = [] }: Identity): Promise<Credentials> {
  return await issue(ca, { commonName: user, organization: groups })
}

/** A running control plane. */
export class ApiServer implements AsyncDisposable {
  /** Holds everything of this control plane; gone after `stop`. */
  readonly folder: string
  readonly #programs: { etcd: string; apiServer: string }
  readonly #options: ApiServerOptions
  readonly #ca: Credentials
  readonly #admin: Credentials
  readonly #clients = new Map<string, ApiClient>()
  readonly #kubeconfigs = new Map<string, Promise<string>>()
  #etcd: Child | undefined
  #apiServer: Child | undefined
  #logs: WriteStream[] = []
  #port = 0
  #markers = 0
  /** Where the last marker in the audit log ends, in bytes. */
  #auditEnd = 0
  #stopping: Promise<void> | undefined

  constructor(
    folder: string,
    programs: { etcd: string; apiServer: string },
    { ca, admin }: { ca: Credentials; admin: Credentials },
    options: ApiServerOptions,
  ) {
    this.folder = folder
    this.#programs = programs
    this.#ca = ca
    this.#admin = admin
    this.#options = options
  }

  /** `https://127.0.0.1:port`; stays the same over a restart. */
  get url(): string {
    return `https://127.0.0.1:${this.#port}`
  }

  /** The authority that signed the server's certificate, PEM. */
  get caFile(): string {
    return join(this.folder, 'ca.crt')
  }

  /** Connects as a member of system:masters, who may do everything. */
  get adminConfig(): ClientConfig {
    return { server: this.url, caPem: this.#ca.certificatePem, credentials: this.#admin }
  }

  /** Process ids of etcd and kube-apiserver, for faults of a test's own such as SIGSTOP. */
  get pids(): { etcd: number | undefined; apiServer: number | undefined } {
    return { etcd: this.#etcd?.pid, apiServer: this.#apiServer?.pid }
  }

  /** What a client needs to be `identity`, who may do nothing before RBAC says otherwise. */
  async configFor(identity: Identity): Promise<ClientConfig> {
    return { ...this.adminConfig, credentials: await credentialsFor(this.#ca, identity) }
  }

  /** Path of a kubeconfig file for the administrator. */
  async kubeconfigFile(): Promise<string> {
    return await this.kubeconfigFor(ADMIN.user, ADMIN.groups)
  }

  /** Path of a kubeconfig file for a user, who may do nothing before RBAC says otherwise. */
  async kubeconfigFor(user: string, groups: readonly string[] = []): Promise<string> {
    const key = JSON.stringify([user, groups])
    const known = this.#kubeconfigs.get(key)
    if (known !== undefined) return await known
    const file = join(this.folder, `kubeconfig-${this.#kubeconfigs.size}`)
    const written = this.configFor({ user, groups }).then(async (config) => {
      await writeFile(file, kubeconfig(config), { mode: 0o600 })
      return file
    })
    this.#kubeconfigs.set(key, written)
    return await written
  }

  /** One request, as the administrator unless `as` says otherwise. A refusal is an answer, not an exception. */
  async request<T = unknown>(
    method: string,
    path: string,
    { as = ADMIN, ...options }: RequestOptions & { as?: Identity } = {},
  ): Promise<ApiAnswer<T>> {
    const key = JSON.stringify([as.user, as.groups])
    let client = this.#clients.get(key)
    if (client === undefined) {
      const config = await this.configFor(as)
      // A concurrent request may have created the client in the meantime.
      client = this.#clients.get(key) ?? new ApiClient(config)
      this.#clients.set(key, client)
    }
    return await client.request<T>(method, path, options)
  }

  /**
   * Every request so far, one event for each; those answered before the call are among them.
   * @param since what `auditMark` returned, for those that came after it
   * @throws Error where the log is not kept
   */
  async auditEvents(since = 0): Promise<AuditEvent[]> {
    const end = await this.auditMark()
    const events = parseAuditLog((await this.#auditLog(since)).toString('utf8', 0, end - since))
    return events.filter(({ requestURI }) => !requestURI.startsWith('/version?marker='))
  }

  /**
   * A place in the audit log: what is answered before the call stands before it.
   * @throws Error where the log is not kept
   */
  async auditMark(): Promise<number> {
    if (this.#options.audit === undefined) throw new Error('start the API server with the option audit to read its log')
    // A request's event is written after its answer; what was answered before this marker is written before it.
    const marker = `/version?marker=${++this.#markers}`
    const since = this.#auditEnd
    await this.request('GET', marker)
    this.#auditEnd = await waitFor(
      async () => {
        const log = await this.#auditLog(since)
        const at = log.indexOf(`"requestURI":"${marker}"`)
        const end = at < 0 ? -1 : log.indexOf('\n', at)
        return end < 0 ? undefined : since + end + 1
      },
      { what: 'the marker in the audit log', deadlineMs: 10_000 },
    )
    return this.#auditEnd
  }

  /** The audit log from a byte on. */
  async #auditLog(since: number): Promise<Buffer> {
    const chunks: Buffer[] = []
    for await (const chunk of createReadStream(join(this.folder, 'audit.log'), { start: since })) {
      chunks.push(chunk as Buffer)
    }
    return Buffer.concat(chunks)
  }

  /** Kills kube-apiserver as a crash would; `start` brings it back on the same port with the same data. */
  async kill(): Promise<void> {
    this.#apiServer?.signal('SIGKILL')
    await this.#apiServer?.exited
  }

  /** Kills kube-apiserver, with `etcd: true` etcd too, starts them again and waits until they are ready. */
  async restart({ etcd = false }: { etcd?: boolean } = {}): Promise<void> {
    await this.kill()
    if (etcd) {
      this.#etcd?.signal('SIGKILL')
      await this.#etcd?.exited
    }
    await this.start()
  }

  /** Writes the files that the programs read. `startApiServer` does it. */
  async prepare(): Promise<void> {
    const { audit } = this.#options
    const server = await issue(this.#ca, {
      commonName: 'kube-apiserver',
      sans: ['127.0.0.1', '10.96.0.1', 'localhost', 'kubernetes', 'kubernetes.default', 'kubernetes.default.svc'],
    })
    const tokens = makeKeyPair()
    const files = {
      'ca.crt': this.#ca.certificatePem,
      'server.crt': server.certificatePem,
      'server.key': server.keyPem,
      'tokens.pub': tokens.publicKeyPem,
      'tokens.key': tokens.keyPem,
      ...(audit && { 'audit-policy.yaml': auditPolicy(audit) }),
    }
    await Promise.all(
      Object.entries(files).map(([name, text]) => writeFile(join(this.folder, name), text, { mode: 0o600 })),
    )
  }

  /** Starts what does not run and waits until the server is ready. `startApiServer` does it. */
  async start(): Promise<void> {
    if (this.#etcd === undefined || this.#etcd.status !== undefined) {
      this.#etcd = this.#spawn('etcd', this.#programs.etcd, etcdArguments(this.folder))
    }
    const choose = this.#port === 0
    for (let attempt = 1; ; attempt += 1) {
      if (choose) this.#port = await freePorts()
      const { audit, flags = [] } = this.#options
      const args = apiServerArguments({ folder: this.folder, port: this.#port, audit: audit !== undefined, flags })
      this.#apiServer = this.#spawn('kube-apiserver', this.#programs.apiServer, args)
      try {
        await this.#waitUntilReady(this.#etcd, this.#apiServer)
        return
      } catch (error) {
        const retry = choose && attempt < PORT_ATTEMPTS && ADDRESS_IN_USE.test(this.#apiServer.stderrTail().join())
        if (!retry) throw error
        await this.#closeClients()
      }
    }
  }

  /** Ends everything and removes the folder. */
  async stop(): Promise<void> {
    this.#stopping ??= this.#stop()
    await this.#stopping
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  async #stop(): Promise<void> {
    await this.#closeClients()
    // Nothing is kept, so nothing needs an orderly end; a server that shuts down waits for its watches.
    for (const child of [this.#apiServer, this.#etcd]) child?.signal('SIGKILL')
    await Promise.all([this.#apiServer?.exited, this.#etcd?.exited])
    for (const log of this.#logs) log.end()
    await rm(this.folder, { recursive: true, force: true, maxRetries: 3 })
  }

  async #closeClients(): Promise<void> {
    const clients = [...this.#clients.values()]
    this.#clients.clear()
    await Promise.all(clients.map((client) => client.close()))
  }

  #spawn(name: string, command: string, args: string[]): Child {
    const log = createWriteStream(join(this.folder, `${name}.log`), { flags: 'a' })
    log.on('error', () => {
      // The folder is gone: we are stopping.
    })
    this.#logs.push(log)
    const onStderr = (line: string): void => {
      log.write(`${line}\n`)
    }
    return spawnChild({ name, command, args, env: GO_MEMORY, cwd: this.folder, stdin: 'ignore', onStderr })
  }

  async #waitUntilReady(etcd: Child, apiServer: Child): Promise<void> {
    const { signal } = this.#options
    const ready = async (): Promise<boolean> => {
      for (const child of [etcd, apiServer]) {
        if (child.status === undefined) continue
        throw new Error(`${child.name} ended with ${describeExit(child.status)}: ${child.stderrTail().join('\n')}`)
      }
      const probe = await this.request('GET', '/readyz', { timeoutMs: 5_000 }).catch(() => undefined)
      if (probe?.status !== 200) return false
      // Written after the server calls itself ready.
      return (await this.request('GET', '/api/v1/namespaces/default')).status === 200
    }
    await waitFor(ready, {
      what: `the start of kube-apiserver (${this.folder}/kube-apiserver.log)`,
      deadlineMs: READY_WITHIN_MS,
      everyMs: 100,
      ...(signal && { signal }),
    })
  }
}
