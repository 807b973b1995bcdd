// SPDX-License-Identifier: Apache-2.0
// Finds the saved games that a deleted namespace would take with it: those whose volume has the reclaim policy Delete.

import type { Clock } from '@nestri/runtime'
import type { Finding } from '../api/conditions.ts'
import { holdsResultFiles } from '../api/home-jobs.ts'
import { RELAY_LABEL } from '../api/labels.ts'
import { relayFinding } from '../api/relay-reasons.ts'
import type { Informer, KubeClient } from '../kube/contract.ts'
import { resources } from '../kube/objects.ts'
import type { PersistentVolumeClaim } from '../kube/objects.ts'

/** The operator may not watch volumes, so it reads them again. A cure shows sooner than the rare opposite change. */
export const POLICY_RECHECK_MS = 60_000
const RETAINED_RECHECK_MS = 600_000
/** Thousands of homes must not hold up a relay's reconcile. The others are read by later ones. */
const MAX_READS = 100
const READS_WITHIN_MS = 3_000
const MAX_NAMED = 20

/** Reclaim policies by the name of the claim. Undefined = it is not known. */
export type HomePolicies = ReadonlyMap<string, string | undefined>

interface PolicyOptions {
  client: Pick<KubeClient, 'get'>
  informers: { claims: Pick<Informer<PersistentVolumeClaim>, 'list'> }
  clock: Clock
}

export class ReclaimPolicies {
  readonly #options: PolicyOptions
  readonly #known = new WeakMap<PersistentVolumeClaim, { policy: string | undefined; dueMs: number }>()

  constructor(options: PolicyOptions) {
    this.#options = options
  }

  /** Of the bound homes and saves volumes of a namespace. Never throws. */
  async of(namespace: string, signal: AbortSignal): Promise<HomePolicies> {
    const { client, informers, clock } = this.#options
    const claims = [...informers.claims.list()]
      .filter(
        ({ metadata, spec }) => metadata.namespace === namespace && spec?.volumeName && !metadata.labels?.[RELAY_LABEL],
      )
      .filter((claim) => !holdsResultFiles(claim))
    const nowMs = clock.monotonicMs()
    const dueMs = (claim: PersistentVolumeClaim): number => this.#known.get(claim)?.dueMs ?? 0
    const due = claims.filter((claim) => dueMs(claim) <= nowMs).sort((a, b) => dueMs(a) - dueMs(b))
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(READS_WITHIN_MS)])
    for (const claim of due.slice(0, MAX_READS)) {
      const key = { namespace: '', name: claim.spec?.volumeName ?? '' }
      const policy = await client.get(resources.persistentVolumes, key, deadline).then(
        (volume) => volume?.spec?.persistentVolumeReclaimPolicy,
        () => this.#known.get(claim)?.policy,
      )
      this.#known.set(claim, { policy, dueMs: nowMs + (policy === 'Retain' ? RETAINED_RECHECK_MS : POLICY_RECHECK_MS) })
      if (deadline.aborted) break
    }
    return new Map(claims.map((claim) => [claim.metadata.name, this.#known.get(claim)?.policy]))
  }
}

/** Returns the HomesRetained condition. Pure. */
export function homesRetained(policies: HomePolicies, namespace: string): Finding {
  const doubtful = [...policies.keys()].filter((name) => policies.get(name) !== 'Retain').sort()
  if (doubtful.length === 0) return relayFinding('HomesRetained', 'Retained')
  const lost = doubtful.filter((name) => policies.get(name) !== undefined)
  const names = lost.length > 0 ? lost : doubtful
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : ''
  const claims = names.slice(0, MAX_NAMED).join(', ') + more
  return relayFinding('HomesRetained', lost.length > 0 ? 'DeletedWithNamespace' : 'PolicyUnknown', {
    claims,
    namespace,
  })
}
