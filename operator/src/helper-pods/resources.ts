// SPDX-License-Identifier: Apache-2.0
// The requests and limits of a helper pod, moved into the bounds of its namespace's LimitRanges.

import type { KubeClient } from '../kube/contract.ts'
import { isApiError } from '../kube/errors.ts'
import { resources } from '../kube/objects.ts'
import type { LimitRange } from '../kube/objects.ts'
import { quantityValue } from '../kube/quantity.ts'

type Quantities = Record<string, string>

export interface Resources {
  requests: Quantities
  limits: Quantities
}

/** The LimitRanges of a namespace. Without the right to list them, as under an older chart, there are none. */
export async function limitRangesOf(
  client: Pick<KubeClient, 'list'>,
  namespace: string,
  signal: AbortSignal,
): Promise<LimitRange[]> {
  try {
    return await client.list(resources.limitRanges, { namespace, signal })
  } catch (error) {
    if (isApiError(error, 'Forbidden')) return []
    throw error
  }
}

/**
 * Returns the nearest resources that the LimitRanges admit for a pod with one container.
 * @param chosen the administrator's values, such as `requests.cpu`, which replace those of `usual`
 */
export function fittedResources(
  usual: Resources,
  chosen: Readonly<Quantities>,
  limitRanges: readonly LimitRange[],
): Resources {
  const rules = limitRanges
    .flatMap(({ spec }) => spec?.limits ?? [])
    .filter(({ type }) => type === 'Container' || type === 'Pod')
  const fitted: Resources = { requests: {}, limits: {} }
  for (const name of ['cpu', 'memory']) {
    const bounds = (field: 'min' | 'max' | 'maxLimitRequestRatio'): string[] =>
      rules.flatMap((rule) => rule[field]?.[name] ?? [])
    const wantedLimit = chosen[`limits.${name}`] ?? usual.limits[name] ?? '0'
    const wantedRequest = chosen[`requests.${name}`] ?? smallest(usual.requests[name] ?? '0', wantedLimit)
    const limit = smallest(largest(wantedLimit, wantedRequest, ...bounds('min')), ...bounds('max'))
    // A lower limit could get the pod killed, so a ratio raises the request instead.
    const byRatio = bounds('maxLimitRequestRatio').map((ratio) => divided(limit, ratio, name))
    fitted.requests[name] = smallest(largest(wantedRequest, ...bounds('min'), ...byRatio), limit)
    fitted.limits[name] = limit
  }
  return fitted
}

function valueOf(quantity: string): bigint {
  return quantityValue(quantity) ?? 0n
}

function largest(first: string, ...others: string[]): string {
  return others.reduce((best, one) => (valueOf(one) > valueOf(best) ? one : best), first)
}

function smallest(first: string, ...others: string[]): string {
  return others.reduce((best, one) => (valueOf(one) < valueOf(best) ? one : best), first)
}

/** Rounds up, to a millicore or a mebibyte. */
function divided(quantity: string, ratio: string, resource: string): string {
  const unit = resource === 'cpu' ? 'm' : 'Mi'
  const divisor = valueOf(ratio) * valueOf(`1${unit}`)
  return `${(valueOf(quantity) * valueOf('1') + divisor - 1n) / divisor}${unit}`
}
