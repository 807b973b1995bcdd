// SPDX-License-Identifier: Apache-2.0
// Counts the homes on each node, so that a new one goes where there are fewest.

import { HOME_LABEL } from '../../api/labels.ts'
import type { Node, PersistentVolumeClaim } from '../../kube/objects.ts'
import { localNodeOf, SELECTED_NODE_ANNOTATION } from '../state/home-counts.ts'
import type { HomeCounts } from '../state/home-counts.ts'
import type { VolumeTerms } from './volume-terms.ts'

interface HomeFacts {
  /** Claims of any kind. */
  claims: Iterable<PersistentVolumeClaim>
  nodes: readonly Node[]
  volumes: Pick<VolumeTerms, 'of'>
  /** Of the new home; undefined = the cluster's default. */
  storageClassName: string | undefined
}

/** Undefined if the latest home of that class is not bound to one node, so that the place of a new one hardly matters. */
export async function countHomes(facts: HomeFacts, signal: AbortSignal): Promise<HomeCounts | undefined> {
  const { claims, nodes, volumes, storageClassName } = facts
  const homes = [...claims].filter(({ metadata }) => metadata.labels?.[HOME_LABEL] !== undefined)
  const isPeer = ({ spec }: PersistentVolumeClaim): boolean =>
    Boolean(spec?.volumeName) && (storageClassName === undefined || spec?.storageClassName === storageClassName)
  const createdAt = (claim: PersistentVolumeClaim | undefined): string => claim?.metadata.creationTimestamp ?? ''
  let latest: PersistentVolumeClaim | undefined
  for (const home of homes) if (isPeer(home) && createdAt(home) >= createdAt(latest)) latest = home
  const terms = await volumes.of(latest, signal)
  if (terms !== undefined && localNodeOf(terms, nodes) === undefined) return undefined
  const counts = new Map<string, number>()
  for (const home of latest === undefined ? [] : homes) {
    // Volumes that an administrator has made in advance are bound without the annotation.
    const node =
      home.metadata.annotations?.[SELECTED_NODE_ANNOTATION] ??
      localNodeOf((await volumes.of(home, signal)) ?? [], nodes)?.metadata.name
    if (node !== undefined) counts.set(node, (counts.get(node) ?? 0) + 1)
  }
  return counts
}
