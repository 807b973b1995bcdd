// SPDX-License-Identifier: Apache-2.0
// Runs a kubeconfig's credential plugin as kubectl does (KEP-541): with KUBERNETES_EXEC_INFO, and on the user's terminal.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { isatty } from 'node:tty'
import { messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import type { ClusterAccess } from '../kube-config.ts'

/** `users[].user.exec` of a kubeconfig. */
export interface ExecPlugin {
  apiVersion: string
  command: string
  args?: string[] | null
  env?: { name: string; value: string }[] | null
  installHint?: string
  interactiveMode?: string
  provideClusterInfo?: boolean
}

interface Caller {
  env: Readonly<Record<string, string | undefined>>
  signal?: AbortSignal
}

const FIELDS = ['token', 'clientCertificateData', 'clientKeyData', 'expirationTimestamp'] as const
const answerSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ status: v.object(v.entriesFromList(FIELDS, v.nullish(v.string(), ''))) }),
)
type Credential = v.InferOutput<typeof answerSchema>['status']

/** Adds the plugin's credentials to `access`. The plugin runs again when they have expired. */
export function withExecPlugin(access: ClusterAccess, plugin: ExecPlugin, caller: Caller): ClusterAccess {
  let known: Credential | undefined
  return {
    ...access,
    credentials: async () => {
      const base = await access.credentials()
      const cluster = { server: access.server, 'certificate-authority-data': base.tls.ca && btoa(base.tls.ca) }
      if (known === undefined || Date.parse(known.expirationTimestamp) <= Date.now())
        known = await ask(plugin, cluster, caller)
      const { token, clientCertificateData: cert, clientKeyData: key } = known
      return {
        headers: { ...base.headers, ...(token && { Authorization: `Bearer ${token}` }) },
        tls: { ...base.tls, ...(cert && { cert, key }) },
      }
    },
  }
}

async function ask(plugin: ExecPlugin, cluster: object, { env, signal }: Caller): Promise<Credential> {
  const { apiVersion, command, installHint = '' } = plugin
  const interactive = plugin.interactiveMode !== 'Never' && isatty(0)
  const spec = { interactive, ...(plugin.provideClusterInfo && { cluster }) }
  const child = spawn(command, plugin.args ?? [], {
    env: {
      ...env,
      ...Object.fromEntries((plugin.env ?? []).map(({ name, value }) => [name, value])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
    },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
    signal,
  })
  const [output] = await Promise.all([text(child.stdout), once(child, 'exit')]).catch((cause: unknown) => {
    throw new Error(`its plugin ${command} cannot be run (${messageOf(cause)}). ${installHint}`.trim(), { cause })
  })
  const answer = v.safeParse(answerSchema, output)
  if (child.exitCode !== 0 || !answer.success) throw new Error(`its plugin ${command} has given no credentials`)
  return answer.output.status
}
