// SPDX-License-Identifier: Apache-2.0
// Volumes that only some nodes reach. With local storage, a person's first game decides where all later ones run. Pure.

import { ANNOTATIONS } from '../../api/labels.ts'
import type { ReasonValues } from '../../api/reasons.ts'
import type { Node, Pod } from '../../kube/objects.ts'
import { HOSTNAME_LABEL } from '../children/affinity.ts'
import type { HomeNodes } from '../children/affinity.ts'
import { savesClaim } from '../children/references.ts'
import { GPU_VENDORS } from '../state/config.ts'
import { devicesOf, matchesTerms, takesPods } from '../state/node-terms.ts'
import type { NodeTerm } from '../state/node-terms.ts'
import type { Observed } from '../state/observed.ts'

/** Keep pods and messages small. */
const MAX_PREFERRED_NODES = 100
const MAX_NAMED_NODES = 3

/** What a runner without a GPU needs to create its home on a GPU node, or to follow it there; undefined = nothing. */
export function homeNodesOf({ room, config, saves, nodes }: Observed): HomeNodes | undefined {
  if (room.spec.storage.home === undefined) return undefined
  const vendors = GPU_VENDORS.map((vendor) => config.gpu[vendor])
  const taints = vendors.flatMap(({ resources, sharedResources }) => [...resources, ...sharedResources])
  // Nodes of a DRA driver offer no resource, but feature discovery labels them.
  const hasGpu = (node: Node): boolean =>
    taints.some((resource) => devicesOf(node, resource) > 0) ||
    vendors.some(({ productLabel }) => node.metadata.labels?.[productLabel] !== undefined)
  const { claim, volumeTerms } = saves
  const reaching = nodes().filter((node) => matchesTerms(node, volumeTerms ?? []))
  const withGpu = reaching.filter(hasGpu)
  if (withGpu.length === 0 || (volumeTerms !== undefined && withGpu.length < reaching.length)) return undefined
  const isBound = (claim?.spec?.volumeName ?? '') !== ''
  const hosts = withGpu.flatMap(({ metadata }) => metadata.labels?.[HOSTNAME_LABEL] ?? [])
  return { taints, preferred: isBound ? [] : hosts.slice(0, MAX_PREFERRED_NODES) }
}

/** The values of `VolumeOnOtherNode`, if no node that reaches the room's volume is up and has the pod's kind of GPU. */
export function volumeConflict({ room, saves, nodes, cluster }: Observed, { metadata }: Pod): ReasonValues | undefined {
  const { volumeTerms = [] } = saves
  if (volumeTerms.length === 0) return undefined
  const reaching = nodes().filter((node) => matchesTerms(node, volumeTerms))
  const names = reaching.slice(0, MAX_NAMED_NODES).map((node) => node.metadata.name)
  const values = {
    claim: savesClaim(room) ?? '',
    nodes: names.join(', ') + (reaching.length > names.length ? ', ...' : ''),
  }
  if (reaching.length === 0)
    return { ...values, nodes: wantedValues(volumeTerms), detail: 'the cluster has no such node' }
  const up = reaching.filter(takesPods)
  if (up.length === 0) return { ...values, detail: 'no node there is ready and uncordoned' }
  const resource = metadata.annotations?.[ANNOTATIONS.gpuResource] ?? ''
  const isElsewhere = cluster.resources.has(resource) && !up.some((node) => devicesOf(node, resource) > 0)
  return isElsewhere ? { ...values, detail: `there is no ${resource} there` } : undefined
}

/** The host names or zones that a volume asks for. */
function wantedValues(terms: readonly NodeTerm[]): string {
  const requirements = terms.flatMap(({ matchExpressions = [], matchFields = [] }) => [
    ...matchExpressions,
    ...matchFields,
  ])
  return requirements.flatMap(({ values = [] }) => values).join(', ')
}
