// SPDX-License-Identifier: Apache-2.0
// How `nestri close`, `open`, `invite` and `results` reach the portal: by a command in its pod. That takes the rights of
// `kubectl exec deploy/nestri-portal -- host-link`, which already make somebody a host.

import { text } from 'node:stream/consumers'
import { EXIT_USAGE } from '@nestri/command-line'
import { keyOf, resources } from '@nestri/operator/kube/objects'
import type { Pod } from '@nestri/operator/kube/objects'
import { execInPod } from '@nestri/operator/kube/user/pod-exec'
import type { MaintenanceChannel, MaintenanceState } from '@nestri/portal/maintenance'
import { ExitError, messageOf, printable, standardOutput } from '@nestri/runtime'
import type { Connection } from './connect.ts'

/** The operator's program in its image. */
export const PROGRAM_IN_IMAGE = '/opt/nestri/operator/dist/src/main.js'
const CONTAINER = 'portal'
/** Each request starts a process in the portal's pod. */
const POLL_MS = 5_000
/** Two minutes, in which a killed portal is back. */
const MAX_MISSES = 24
/** A new link waits for the relay to get the portal's key, which takes up to two and a half minutes. */
const ANSWER_WITHIN_MS = { maintenance: 60_000, invite: 180_000 }
const FAILURES = { maintenance: 'The library cannot be closed or opened', invite: 'nestri invite has failed' }

/**
 * `ask` throws an ExitError if no portal answers.
 * @param relay names the library if the namespace has several
 */
export function portalChannel(connection: Connection, relay: string | undefined): MaintenanceChannel {
  const { signal } = connection
  const ask: MaintenanceChannel['ask'] = async (request) =>
    await askPortal<MaintenanceState>(connection, relay, 'maintenance', request)
  return { ask, pollMs: POLL_MS, maxMisses: MAX_MISSES, print: (line) => standardOutput.write(`${line}\n`), signal }
}

/**
 * The ready pod of a library's portal. The pod on a dead node stays beside its successor, and is not chosen.
 * @throws {ExitError} if there is none, or if the namespace has several libraries and `relay` is undefined
 */
export function choosePortal(pods: readonly Pod[], namespace: string, relay: string | undefined): Pod {
  const relayOf = ({ spec }: Pod): string => spec?.containers.find(({ name }) => name === CONTAINER)?.args?.[1] ?? ''
  const relays = [...new Set(pods.map(relayOf))].toSorted()
  if (relay === undefined && relays.length > 1) {
    const names = printable(relays.join(', '))
    throw new ExitError(EXIT_USAGE, `Namespace ${namespace} has several libraries. Name one with --relay: ${names}.`)
  }
  const isReady = ({ metadata, status }: Pod): boolean =>
    metadata.deletionTimestamp === undefined &&
    status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true
  const pod = pods.find((one) => isReady(one) && (relay === undefined || relayOf(one) === relay))
  if (pod !== undefined) return pod
  const portal = relay === undefined ? 'portal' : `portal for the relay "${printable(relay)}"`
  throw new ExitError(1, `Namespace ${namespace} has no ready ${portal}. Run: nestri status --namespace ${namespace}`)
}

/**
 * Passes a request to the portal's program, and returns its answer.
 * @throws {ExitError} if no portal answers, or if it refuses
 */
export async function askPortal<Answer>(
  connection: Connection,
  relay: string | undefined,
  question: keyof typeof FAILURES,
  request: object,
  failed: string = FAILURES[question],
): Promise<Answer> {
  const { kube, namespace } = connection
  const labelSelector = 'app.kubernetes.io/name=nestri-portal'
  const pods = await kube.client.list(resources.pods, { namespace, labelSelector, signal: connection.signal })
  const pod = choosePortal(pods, namespace, relay)
  const refuse = (problem: string): never => {
    throw new ExitError(1, `${failed}: ${printable(problem)}`)
  }
  const signal = AbortSignal.any([connection.signal, AbortSignal.timeout(ANSWER_WITHIN_MS[question])])
  const command = ['node', PROGRAM_IN_IMAGE, question, JSON.stringify(request)]
  using program = await execInPod(connection.access, { ...keyOf(pod), container: CONTAINER }, command, signal).catch(
    (error: unknown) => refuse(messageOf(error)),
  )
  const [output, { failure, stderr }] = await Promise.all([text(program.stdout), program.ended])
  if (failure === undefined) return JSON.parse(output) as Answer
  if (stderr.includes(`"${question}" is not a command`))
    return refuse('its portal is of an earlier release. Upgrade the chart, or use the Host page.')
  return refuse(stderr.trim() || failure)
}
