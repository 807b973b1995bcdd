// SPDX-License-Identifier: Apache-2.0
// Where the API server is and how to speak to it: the pod's service account, or a kubeconfig file. The service account is
// read here, because loading @kubernetes/client-node costs 0.3 s and 85 MB; only a kubeconfig file needs it.

import { readFile } from 'node:fs/promises'
import { isIP, isIPv6 } from 'node:net'
import { delimiter, join } from 'node:path'
import { checkServerIdentity } from 'node:tls'
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js'

/** TLS settings of a connection, PEM texts. */
export interface TlsSettings {
  ca?: string
  cert?: string
  key?: string
  servername?: string
  checkServerIdentity?: typeof checkServerIdentity
  rejectUnauthorized?: boolean
}

/** What every request carries, and every connection is made with. Both may change when credentials are rotated. */
export interface Credentials {
  headers: Readonly<Record<string, string>>
  tls: TlsSettings
}

/** A cluster's API server. */
export interface ClusterAccess {
  /** As `https://10.96.0.1:443`, without a path at the end. */
  readonly server: string
  /** Namespace of the context or of the pod; `default` where none is named. */
  readonly namespace: string
  /** Proxy of the kubeconfig, as `http://host:port`. */
  readonly proxyUrl?: string
  /** Reads the credentials as they are now. */
  credentials: () => Promise<Credentials>
}

/** The part of the environment that says where the cluster is. */
export interface AccessEnvironment {
  /** Kubeconfig files, divided by `:`; the first one that names a context decides it. */
  KUBECONFIG?: string | undefined
  KUBERNETES_SERVICE_HOST?: string | undefined
  KUBERNETES_SERVICE_PORT?: string | undefined
  HOME?: string | undefined
}

const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount'

/**
 * Finds the cluster as kubectl and controller-runtime do: KUBECONFIG, else the pod's service account, else
 * `~/.kube/config`.
 * @param options.serviceAccountDir where the kubelet mounts token, ca.crt and namespace
 * @throws {Error} where a file cannot be read or names no server
 */
export async function findCluster(
  environment: AccessEnvironment,
  { serviceAccountDir = SERVICE_ACCOUNT_DIR }: { serviceAccountDir?: string } = {},
): Promise<ClusterAccess> {
  const files = (environment.KUBECONFIG ?? '').split(delimiter).filter((file) => file !== '')
  if (files.length > 0) return await fromKubeConfigFiles(files)
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = environment
  if (host !== '') return await fromServiceAccount(host, port, serviceAccountDir)
  return await fromKubeConfigFiles([join(environment.HOME ?? '/', '.kube', 'config')])
}

async function fromServiceAccount(host: string, port: string, dir: string): Promise<ClusterAccess> {
  return {
    server: `https://${isIPv6(host) ? `[${host}]` : host}:${port}`,
    namespace: await readFile(join(dir, 'namespace'), 'utf8').then(
      (text) => text.trim(),
      () => 'default',
    ),
    // The kubelet replaces both files before the token in them expires.
    credentials: async () => {
      const [token, ca] = await Promise.all([
        readFile(join(dir, 'token'), 'utf8'),
        readFile(join(dir, 'ca.crt'), 'utf8'),
      ])
      return { headers: { authorization: `Bearer ${token.trim()}` }, tls: { ca } }
    },
  }
}

/** Reads kubeconfig files and merges them as kubectl does. */
export async function fromKubeConfigFiles(files: readonly string[]): Promise<ClusterAccess> {
  const { KubeConfig: Config } = await import('@kubernetes/client-node/dist/config.js')
  const config = new Config()
  for (const [index, file] of files.entries()) {
    const next = new Config()
    next.loadFromFile(file)
    if (index === 0) config.loadFromOptions(next)
    else config.mergeConfig(next, true)
  }
  return fromKubeConfig(config)
}

/** Access by a kubeconfig that is already loaded: certificates, tokens, token files, exec plugins and OIDC. */
export function fromKubeConfig(config: KubeConfig): ClusterAccess {
  const cluster = config.getCurrentCluster()
  if (cluster?.server === undefined) {
    throw new Error(`the kubeconfig's context ${JSON.stringify(config.getCurrentContext())} names no cluster`)
  }
  return {
    server: cluster.server.replace(/\/+$/, ''),
    namespace: config.getContextObject(config.getCurrentContext())?.namespace ?? 'default',
    ...(cluster.proxyUrl === undefined ? {} : { proxyUrl: cluster.proxyUrl }),
    credentials: async () => {
      const options: HttpsOptions = { headers: {} }
      await config.applyToHTTPSOptions(options)
      // A token file may end with a line break.
      const headers = Object.fromEntries(Object.entries(options.headers).map(([name, value]) => [name, value.trim()]))
      if (typeof options.auth === 'string') {
        headers['authorization'] = `Basic ${Buffer.from(options.auth).toString('base64')}`
      }
      return { headers, tls: tlsOf(options) }
    },
  }
}

/** What client-node fills in. */
interface HttpsOptions {
  headers: Record<string, string>
  auth?: string
  ca?: string | Buffer
  cert?: string | Buffer
  key?: string | Buffer
  servername?: string
  rejectUnauthorized?: boolean
}

/** A kubeconfig's `tls-server-name` may be an IP address, which Node refuses to send as the server's name. */
function expecting(name: string): TlsSettings {
  if (isIP(name) === 0) return { servername: name }
  return { checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate) }
}

function tlsOf({ ca, cert, key, servername, rejectUnauthorized }: HttpsOptions): TlsSettings {
  return {
    ...(ca === undefined ? {} : { ca: ca.toString() }),
    ...(cert === undefined ? {} : { cert: cert.toString() }),
    ...(key === undefined ? {} : { key: key.toString() }),
    ...(servername === undefined ? {} : expecting(servername)),
    ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
  }
}
