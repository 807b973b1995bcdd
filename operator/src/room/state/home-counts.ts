// SPDX-License-Identifier: Apache-2.0
// How many homes each node holds, if homes are on the nodes' own disks. Pure.

import type { Node } from '../../kube/objects.ts'
import { matchesTerms } from './node-terms.ts'
import type { NodeTerm } from './node-terms.ts'

/** The scheduler writes it on a claim whose volume is provisioned for the first pod's node. */
export const SELECTED_NODE_ANNOTATION = 'volume.kubernetes.io/selected-node'

/** Homes by the name of their node. */
export type HomeCounts = ReadonlyMap<string, number>

/** The node whose own disk holds a volume with this node affinity; undefined = others can reach it, now or later. */
export function localNodeOf(terms: readonly NodeTerm[], nodes: readonly Node[]): Node | undefined {
  const keys = terms.flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
  // A zone may have a single node today. Storage drivers name their node label as they like.
  if (keys.every(({ key }) => /zone|region/.test(key))) return undefined
  const [node, ...others] = nodes.filter((one) => matchesTerms(one, terms))
  return others.length === 0 ? node : undefined
}
