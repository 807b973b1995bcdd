// SPDX-License-Identifier: Apache-2.0
// Renders the sidecar that sends a tester's files to the portal (ADR 73). The kubelet stops a sidecar only after the
// runner's container has ended, and the game sees neither its variables nor its processes. Pure.

import { mirrorIn, mirrorPath } from '@nestri/homes'
import * as v from 'valibot'
import { parseAnnotation } from '../../api/annotations.ts'
import { COLLECT_ANNOTATION } from '../../api/game.ts'
import { childNames } from '../../api/room.ts'
import type { Room } from '../../api/room.ts'
import type { RoomConfig } from '../state/config.ts'
import { COLLECTOR_CONTAINER } from '../state/observed.ts'
import { gamesVolume, literal } from './games-volume.ts'

/** What the pod's grace period gets on top of the game's. The collector usually needs a second of it. */
export const COLLECT_SECONDS = 30
export const COLLECTOR_TOKEN = { variable: 'RESULT_FILES_TOKEN', key: 'token' } as const
const HOME_DIR = '/home/nestri'

/** The collector's argument, as JSON. */
export interface CollectorJob {
  session: string
  paths: string[]
  home: string
  /** Relative to the home. Missing unless the game's folder is a mirror. */
  mirror?: string | undefined
  isWindows: boolean
  /** Any of them leads to the portal. */
  relayUrls: string[]
}

const quantities = v.record(v.string(), v.string())
const annotation = v.object({
  paths: v.array(v.string()),
  resources: v.object({ requests: quantities, limits: quantities }),
})
export type CollectAnnotation = v.InferOutput<typeof annotation>

/** Undefined unless the room is a tester's session whose game names files to collect. */
export function collectionOf({ metadata }: Room): CollectAnnotation | undefined {
  return parseAnnotation(annotation, metadata.annotations?.[COLLECT_ANNOTATION])
}

/** What the sidecar has instead of the runner's container. Nothing of it runs the room's image. */
export function collectorParts(pod: {
  room: Room
  relayURL: string
  relayFallback: string
  config: RoomConfig
}): object | undefined {
  const { room, relayURL, relayFallback, config } = pod
  const collection = collectionOf(room)
  if (collection === undefined || config.homeJobImage === '') return undefined
  const mirror = mirrorIn(gamesVolume(pod).env)
  const job: CollectorJob = {
    session: room.metadata.name,
    paths: collection.paths,
    home: HOME_DIR,
    mirror: mirror && mirrorPath(mirror),
    isWindows: room.spec.flavor === 'windows',
    relayUrls: [relayURL, relayFallback].filter(Boolean).map((url) => url.replace(/^ws/, 'http')),
  }
  // Without its Secret, the game still starts.
  const secretKeyRef = { name: childNames.filesToken(job.session), key: COLLECTOR_TOKEN.key, optional: true }
  return {
    name: COLLECTOR_CONTAINER,
    image: config.homeJobImage,
    imagePullPolicy: config.imagePullPolicy,
    restartPolicy: 'Always',
    args: ['collect-files', literal(JSON.stringify(job))],
    env: [
      { name: COLLECTOR_TOKEN.variable, valueFrom: { secretKeyRef } },
      { name: 'NVIDIA_VISIBLE_DEVICES', value: 'void' },
    ],
    resources: collection.resources,
    volumeMounts: [{ name: 'home', mountPath: HOME_DIR }],
  }
}
