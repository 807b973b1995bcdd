// SPDX-License-Identifier: Apache-2.0
// What a tester's room needs so that its files are collected (ADR 73): an annotation, and a Secret with its token.

import type { Wish } from '@nestri/protocol/library'
import { sessionSpec } from '@nestri/room'
import { COLLECT_ANNOTATION, PORTAL_FILES } from '../api/game.ts'
import type { Game } from '../api/game.ts'
import { roomLabels } from '../api/labels.ts'
import { limitsOf, requestsOf } from '../api/pod-parts.ts'
import { relayNames } from '../api/relay.ts'
import type { Relay } from '../api/relay.ts'
import { childNames } from '../api/room.ts'
import type { Room } from '../api/room.ts'
import { fittedResources, limitRangesOf } from '../helper-pods/resources.ts'
import type { Applied, KubeClient } from '../kube/contract.ts'
import { resources } from '../kube/objects.ts'
import { quantityValue } from '../kube/quantity.ts'
import { filesToken } from '../result-files/token.ts'
import { collectionOf, COLLECTOR_TOKEN } from '../room/children/collector.ts'
import type { CollectAnnotation } from '../room/children/collector.ts'
import { ownerOf } from '../room/children/references.ts'

const LIMITS = { cpu: '500m', memory: '256Mi' }
/** It sleeps until the game has ended. */
const REQUESTS = { cpu: '10m', memory: '64Mi' }

interface Pass {
  client: KubeClient
  relay: Relay
  namespace: string
  signal: AbortSignal
}

/** The annotations of a new session. Empty unless it is a tester's, and its game names files. */
export async function collectAnnotations(pass: Pass, { spec }: Game, wish: Wish): Promise<Record<string, string>> {
  const { collect: paths = [] } = spec
  if (!wish.isTester || paths.length === 0) return {}
  const own = sessionSpec(spec).resources
  const [requests, limits] = [requestsOf(own), limitsOf(own, {})]
  // A pod keeps the class Guaranteed, and so its exclusive CPUs, only if all of its containers have it.
  const isGuaranteed = ['cpu', 'memory'].every(
    (name) => name in limits && quantityValue(String(limits[name])) === quantityValue(String(requests[name])),
  )
  const wanted = { requests: isGuaranteed ? LIMITS : REQUESTS, limits: LIMITS }
  const fitted = fittedResources(wanted, {}, await limitRangesOf(pass.client, pass.namespace, pass.signal))
  return { [COLLECT_ANNOTATION]: JSON.stringify({ paths, resources: fitted } satisfies CollectAnnotation) }
}

/** Gives a room that collects files its token. The Secret goes with the room, when the collector has long read it. */
export async function applyFilesToken({ client, relay, namespace, signal }: Pass, room: Room): Promise<void> {
  if (collectionOf(room) === undefined) return
  const { name } = room.metadata
  const keys = await client.get(
    resources.secrets,
    { namespace, name: relayNames.portalKey(relay.metadata.name) },
    signal,
  )
  const token = filesToken(Buffer.from(keys?.data?.[PORTAL_FILES.key] ?? '', 'base64').toString(), name)
  const metadata = {
    namespace,
    name: childNames.filesToken(name),
    labels: roomLabels(name),
    ownerReferences: [ownerOf(room)],
  }
  const data = { [COLLECTOR_TOKEN.key]: Buffer.from(token).toString('base64') }
  await client.apply(resources.secrets, { apiVersion: 'v1', kind: 'Secret', metadata, data } as Applied, signal)
}
