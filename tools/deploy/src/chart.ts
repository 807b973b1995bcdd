// SPDX-License-Identifier: Apache-2.0
// Installs the chart with helm, and takes it away again.

import { ClusterError, ensureTools } from '@nestri/cluster'
import type { ClusterTarget } from '@nestri/cluster'
import { findProgram, lock } from '@nestri/runtime'
import { pathOfUser } from './config.ts'
import type { ImageRefs } from './images.ts'
import { CHART } from './paths.ts'
import { Kubectl, Tool } from './tool.ts'

/** Name of the release, and of the namespace that it is put into. */
export const RELEASE = 'nestri'

const INSTALL_WITHIN_MS = 150_000
const ANSWER_WITHIN_S = 15

/** What works on a cluster: kubectl and helm. */
export interface Clients {
  kubectl: Kubectl
  helm: Tool
  /** Paths of both, for other programs. */
  programs: { kubectl: string; helm: string }
}

/** kubectl and helm for a cluster; those of the user are taken for a cluster of the user's. */
export async function clientsFor(
  target: ClusterTarget,
  log: (line: string) => void,
  signal?: AbortSignal,
): Promise<Clients> {
  const kubectl = await programFor(target, 'kubectl', log, signal)
  const helm = await programFor(target, 'helm', log, signal)
  return clientsOf({ kubectl, helm }, target.kubeconfig)
}

/**
 * Makes sure that a cluster answers, before anything is built for it.
 * @throws {ClusterError} with kubectl's words when it does not
 */
export async function requireAnswer(
  target: ClusterTarget,
  log: (line: string) => void,
  signal?: AbortSignal,
): Promise<void> {
  const kubectl = new Kubectl(await programFor(target, 'kubectl', log, signal), target.kubeconfig)
  const args = ['get', '--raw', '/version', `--request-timeout=${ANSWER_WITHIN_S}s`]
  const { status, stderr } = await kubectl.call(args, signal === undefined ? {} : { signal })
  if (status === 0) return
  throw new ClusterError(
    `the cluster of ${target.kubeconfig} does not answer: ${stderr.trim().split('\n').at(-1) ?? ''}`,
    'Start it, or set KUBECONFIG to the kubeconfig of another one.',
  )
}

async function programFor(
  { cluster }: ClusterTarget,
  name: 'kubectl' | 'helm',
  log: (line: string) => void,
  signal?: AbortSignal,
): Promise<string> {
  const there =
    cluster === undefined ? findProgram(name, pathOfUser()) : name === 'kubectl' ? cluster.program(name) : undefined
  if (there !== undefined) return there
  const tool = name === 'helm' ? 'helm4' : name
  return (await ensureTools([tool], { log, ...(signal !== undefined && { signal }) })).bin(tool)
}

/** The same from paths that are known. */
export function clientsOf(programs: Clients['programs'], kubeconfig: string): Clients {
  return { kubectl: new Kubectl(programs.kubectl, kubeconfig), helm: new Tool(programs.helm, kubeconfig), programs }
}

/** What an installation is made of. */
export interface Installation {
  namespace: string
  images: ImageRefs
  /** Further settings, `name=value`. */
  values?: readonly string[]
  /** Folder of another chart than the one of this clone. */
  chart?: string
  signal?: AbortSignal
}

/**
 * Installs or upgrades the release and waits until its pods are ready. Helm refuses who comes while it is at work on a
 * release: of several callers on this machine each has its turn.
 * @throws {ClusterError} with the last words of a pod that is not
 */
export async function installChart({ helm, kubectl }: Clients, options: Installation): Promise<void> {
  const { namespace, images, values = [], chart = CHART, signal } = options
  const settings = [...imageValues(images), ...values].flatMap((value) => ['--set', value])
  await using _turn = await lock(`helm-${namespace}`, { signal })
  const args = ['upgrade', '--install', RELEASE, chart, '--namespace', namespace, '--create-namespace', ...settings]
  const call = { timeoutMs: INSTALL_WITHIN_MS + 10_000, ...(signal !== undefined && { signal }) }
  const { status, stderr } = await helm.call([...args, '--wait', '--timeout', `${INSTALL_WITHIN_MS / 1000}s`], call)
  if (status === 0) return
  const selector = 'app.kubernetes.io/name=nestri-operator'
  const pods = await kubectl.call(['get', 'pods', '-n', namespace, '-l', selector])
  const logs = await kubectl.call(['logs', '-n', namespace, '-l', selector, '--tail=5', '--prefix'])
  const lines = `${pods.stdout}${logs.stdout}${logs.stderr}`.trimEnd().split('\n')
  throw new ClusterError(
    `the chart cannot be installed: ${stderr.trim()}\n${lines.map((line) => `  | ${line}`).join('\n')}`,
    `Look at: kubectl get pods -n ${namespace}.`,
  )
}

/** The chart's settings for images; a flavor that has none here keeps what the chart says. */
function imageValues(images: ImageRefs): string[] {
  return Object.entries(images).map(([name, ref]) => {
    if (name === 'runner-roms') return `images.roms=${ref}`
    const flavor = /^runner-(.+)$/.exec(name)?.[1]?.replace(/^common$/, 'custom')
    return flavor === undefined ? `images.${name}=${ref}` : `images.runners.${flavor}=${ref}`
  })
}
