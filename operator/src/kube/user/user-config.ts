// SPDX-License-Identifier: Apache-2.0
// Reads a person's kubeconfig by kubectl's rules. client-node refuses lists with missing files or repeated names, ignores
// `tokenFile`, and hides what an exec plugin asks.

import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import { parse } from 'yaml'
import { withExecPlugin } from './exec-plugin.ts'
import type { ExecPlugin } from './exec-plugin.ts'
import { findCluster, fromKubeConfig } from '../kube-config.ts'
import type { ClusterAccess } from '../kube-config.ts'

export interface UserChoice {
  env: Readonly<Record<string, string | undefined>>
  /** The values of --kubeconfig and --context. */
  file?: string | undefined
  context?: string | undefined
  signal?: AbortSignal
}

const fields = v.nullish(v.record(v.string(), v.unknown()), {})
const entries = v.nullish(v.array(v.object({ name: v.string(), cluster: fields, user: fields, context: fields })), [])
const fileSchema = v.object({
  'current-context': v.nullish(v.string()),
  clusters: entries,
  users: entries,
  contexts: entries,
})
type ConfigFile = v.InferOutput<typeof fileSchema> & { folder: string }

const PATH_FIELDS = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile']

/**
 * Finds the cluster by `file`, else KUBECONFIG, else `~/.kube/config`, else the pod's service account. In a list of files,
 * the first that sets a name wins.
 * @throws {Error} with the cause
 */
export async function findUsersCluster(choice: UserChoice): Promise<ClusterAccess> {
  const { env, file } = choice
  const usual = env['KUBECONFIG'] || join(env['HOME'] || homedir(), '.kube', 'config')
  const paths = file ? [file] : usual.split(delimiter).filter((path) => existsSync(path))
  if (paths.length > 0) return accessBy(paths.map(readConfigFile), choice)
  if (env['KUBERNETES_SERVICE_HOST'] && !choice.context) return await findCluster({ ...env, KUBECONFIG: '' })
  throw new Error(`${usual} does not exist; set KUBECONFIG or --kubeconfig`)
}

function readConfigFile(path: string): ConfigFile {
  const text = readFileSync(path, 'utf8')
  try {
    return { ...v.parse(fileSchema, parse(text) ?? {}, { message: 'wrong structure' }), folder: dirname(path) }
  } catch (cause) {
    // The parser's further lines quote the file, which holds secrets.
    throw new Error(`${path} is not a kubeconfig (${messageOf(cause).replace(/:?\n.*/s, '')})`, { cause })
  }
}

function accessBy(files: readonly ConfigFile[], choice: UserChoice): ClusterAccess {
  const name = choice.context || files.map((file) => file['current-context']).find(Boolean)
  if (!name) throw new Error('it has no current context; name one with --context')
  const context = entryOf(files, 'context', name)
  const cluster = entryOf(files, 'cluster', context['cluster'])
  const { exec, tokenFile, ...user } = context['user'] ? entryOf(files, 'user', context['user']) : {}
  if (tokenFile) user['auth-provider'] = { config: { tokenFile } }
  // client-node takes the plain HTTP of `kubectl proxy` only with this.
  if (String(cluster['server']).startsWith('http:')) cluster['insecure-skip-tls-verify'] = true
  const config = new KubeConfig()
  config.loadFromString(
    JSON.stringify({
      'current-context': name,
      contexts: [{ name, context: { ...context, cluster: name, user: name } }],
      clusters: [{ name, cluster }],
      users: [{ name, user }],
    }),
  )
  const access = fromKubeConfig(config)
  return exec ? withExecPlugin(access, exec as ExecPlugin, choice) : access
}

/** The first entry of that name, with paths resolved from its own file. */
function entryOf(
  files: readonly ConfigFile[],
  kind: 'context' | 'cluster' | 'user',
  name: unknown,
): Record<string, unknown> {
  for (const file of files) {
    const entry = file[`${kind}s`].find((one) => one.name === name)?.[kind]
    if (entry === undefined) continue
    for (const [field, value] of Object.entries(entry))
      if (PATH_FIELDS.includes(field) && typeof value === 'string' && value) entry[field] = resolve(file.folder, value)
    const exec = entry['exec'] as Partial<ExecPlugin> | undefined
    if (exec?.command?.includes('/')) exec.command = resolve(file.folder, exec.command)
    return entry
  }
  throw new Error(`it has no ${kind} ${JSON.stringify(name)}`)
}
