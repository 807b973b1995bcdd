// SPDX-License-Identifier: Apache-2.0
// Whether operator and portal are alive. Statuses stay Ready after the operator has died, so only its Lease tells.

import { timeMs } from '@nestri/operator/api/conditions'
import { keyOf, resources } from '@nestri/operator/kube/objects'
import type { Deployment, Lease, ObjectKey } from '@nestri/operator/kube/objects'
import { operatorEnv, parseEnv } from '@nestri/protocol'
import type { OperatorSettings } from '@nestri/protocol'
import { pause } from '@nestri/runtime'
import type { Connection } from '../connect.ts'
import { ifAllowed } from '../if-allowed.ts'
import type { Check } from './check.ts'

type Verdict = Omit<Check, 'topic'>

/** Where the manual and `npm run up` install the operator. It is tried if not all namespaces may be listed. */
const USUAL_NAMESPACE = 'nestri'
/** A leader renews its Lease, and a replica takes a released one, within 2 s. */
const RENEWAL_MS = 3_000

/** Finds the operator of the namespace, which may run in another one. Without the chart, it may have no Deployment. */
export async function checkOperator(
  connection: Connection,
): Promise<{ check: Check; deployment: Deployment | 'forbidden' | undefined }> {
  const { namespace } = connection
  const everywhere = await deploymentsOf('nestri-operator', '', connection)
  const lists =
    everywhere === 'forbidden'
      ? await Promise.all(
          [...new Set([namespace, USUAL_NAMESPACE])].map(
            async (one) => await deploymentsOf('nestri-operator', one, connection),
          ),
        )
      : [everywhere]
  const all = lists.filter((list) => list !== 'forbidden').flat()
  const watching = all.filter((deployment) => {
    const { watchNamespaces } = settingsOf(deployment)
    return watchNamespaces.length === 0 || watchNamespaces.includes(namespace)
  })
  const verdicts = await Promise.all(watching.map(async (deployment) => await judge(deployment, connection)))
  // Without the chart there may be no such Deployment.
  if (all.length === 0)
    verdicts.push(...(await judgeDefaultLeases(everywhere === 'forbidden' ? namespace : '', connection)))
  const none: Verdict =
    everywhere === 'forbidden'
      ? unknown('you may not read the Deployment and the Lease in its namespace')
      : {
          level: 'fault',
          reason: 'NotInstalled',
          message: `none watches namespace ${namespace}. Install the chart, or add the namespace to operator.watchNamespaces.`,
        }
  const best = Math.max(
    0,
    verdicts.findIndex(({ level }) => level === 'ok'),
  )
  return {
    check: { topic: 'operator', ...(verdicts[best] ?? none) },
    deployment: watching[best] ?? (everywhere === 'forbidden' ? everywhere : undefined),
  }
}

/** The portal of a relay, and the chart's `portal.url` if that is set. */
export async function checkPortal(
  relay: string,
  connection: Connection,
): Promise<{ check: Check; url?: string | undefined }> {
  const topic = 'portal'
  const found = await deploymentsOf('nestri-portal', connection.namespace, connection)
  if (found === 'forbidden') return { check: { topic, ...unknown('you may not list Deployments') } }
  const portal = found.find(({ spec }) => spec?.template.spec?.containers[0]?.args?.[1] === relay)
  if (portal !== undefined)
    return { check: { topic, ...(await judge(portal, connection)) }, url: envOf(portal)['NESTRI_PORTAL_URL'] }
  const message = `NestriRelay ${relay} has spec.portal, but no portal. Set portal.enabled=true in the chart.`
  return { check: { topic, level: 'fault', reason: 'NotInstalled', message } }
}

function unknown(why: string): Verdict {
  return { level: 'warning', reason: 'Forbidden', message: `not known, because ${why}` }
}

async function deploymentsOf(
  program: string,
  namespace: string,
  { kube, signal }: Connection,
): Promise<Deployment[] | 'forbidden'> {
  const labelSelector = `app.kubernetes.io/name=${program}`
  return await ifAllowed(kube.client.list(resources.deployments, { namespace, labelSelector, signal }))
}

/** The variables of a Deployment's first container that have a plain value. */
export function envOf({ spec }: Deployment): Record<string, string | undefined> {
  return Object.fromEntries(spec?.template.spec?.containers[0]?.env?.map(({ name, value }) => [name, value]) ?? [])
}

/** What the variables of an operator's Deployment mean. */
export function settingsOf(deployment?: Deployment): OperatorSettings {
  return parseEnv(operatorEnv, deployment ? envOf(deployment) : {}).values
}

/** By its Lease, or by its pods if it has none or that may not be read. */
async function judge(deployment: Deployment, connection: Connection): Promise<Verdict> {
  const { namespace, name } = keyOf(deployment)
  const { leaseName, leaderElection } = settingsOf(deployment)
  const ready = deployment.status?.readyReplicas ?? 0
  const pods = `${ready} of ${deployment.spec?.replicas} pods ready`
  const advice = `${pods}. Run: kubectl describe deploy/${name} -n ${namespace}`
  // Portals of earlier releases have no Lease.
  const hasLease = leaderElection && 'NESTRI_LEASE_NAME' in envOf(deployment)
  const lease =
    hasLease &&
    (await ifAllowed(connection.kube.client.get(resources.leases, { namespace, name: leaseName }, connection.signal)))
  if (lease !== false && lease !== 'forbidden') {
    const verdict = await judgeLease(lease, connection)
    // The Lease of a killed process stays valid for some seconds.
    const level = verdict.level === 'ok' && ready === 0 ? 'warning' : verdict.level
    return { ...verdict, level, message: `${verdict.message}; ${level === 'ok' ? pods : advice}` }
  }
  if (ready === 0) return { level: 'fault', reason: 'NoLeader', message: `not running; ${advice}` }
  return { level: 'ok', reason: 'PodsReady', message: hasLease ? `${pods}; you may not read its Lease` : pods }
}

async function judgeDefaultLeases(namespace: string, connection: Connection): Promise<Verdict[]> {
  const { kube, signal } = connection
  const fieldSelector = `metadata.name=${settingsOf().leaseName}`
  const leases = await ifAllowed(kube.client.list(resources.leases, { namespace, fieldSelector, signal }))
  return leases === 'forbidden'
    ? []
    : await Promise.all(leases.map(async (lease) => await judgeLease(lease, connection)))
}

async function judgeLease(lease: Lease | undefined, connection: Connection): Promise<Verdict> {
  const leader = lease && (await leaderOf(lease, connection))
  if (leader) return { level: 'ok', reason: 'Leading', message: `${leader} leads` }
  const renewed = lease?.spec?.renewTime?.replace(/\.\d+/, '')
  const why = renewed === undefined ? 'nobody has taken its Lease' : `its Lease was last renewed at ${renewed}`
  return { level: 'fault', reason: 'NoLeader', message: `not running: ${why}` }
}

/**
 * A Lease that seems expired, or whose holder has no pod, gets time to show a renewal. This machine's clock may be wrong,
 * and an operator may run outside the cluster.
 */
async function leaderOf(lease: Lease, connection: Connection): Promise<string | undefined> {
  const { kube, signal } = connection
  const { holderIdentity, renewTime, leaseDurationSeconds = 0 } = lease.spec ?? {}
  const isValid = Math.abs(Date.now() - (timeMs(renewTime) ?? 0)) < leaseDurationSeconds * 1_000
  if (holderIdentity && isValid && (await hasPod({ ...keyOf(lease), name: holderIdentity }, connection)))
    return holderIdentity
  await pause(RENEWAL_MS, signal)
  const later = (await kube.client.get(resources.leases, keyOf(lease), signal))?.spec
  return later?.renewTime === renewTime ? undefined : later?.holderIdentity
}

/** False also if that may not be read. */
async function hasPod(key: ObjectKey, { kube, signal }: Connection): Promise<boolean> {
  const pod = await ifAllowed(kube.client.get(resources.pods, key, signal))
  return pod !== undefined && pod !== 'forbidden' && pod.metadata.deletionTimestamp === undefined
}
