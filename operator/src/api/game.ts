// SPDX-License-Identifier: Apache-2.0
// NestriGame as the operator handles it, and what marks the objects of a library.

import type { NestriGame } from '@nestri/protocol'
import { resourceType } from '../kube/objects.ts'
import type { KubeObject, ResourceType } from '../kube/objects.ts'

export type Game = NestriGame & KubeObject

export const GAMES: ResourceType<Game> = resourceType('nestri.io/v1alpha1', 'NestriGame', 'nestrigames')

/** On sessions and the portal's documents: the NestriRelay whose library they belong to. */
export const LIBRARY_LABEL = 'nestri.io/library'
/** On sessions. */
export const GAME_LABEL = 'nestri.io/game'
export const PERSON_LABEL = 'nestri.io/person'
/** On a session whose emulated game starts without its automatic state. */
export const FRESH_LABEL = 'nestri.io/fresh'
/** On a session: the host's limits for the copy before it, as JSON. */
export const SAVES_LIMITS_ANNOTATION = 'nestri.io/saves-limits'
/** On a tester's session: the files to collect and the resources of the container that does it, as JSON. */
export const COLLECT_ANNOTATION = 'nestri.io/collect'

/** On a collection's PC game and its sessions: how a home recognizes its saves, as JSON. */
export const IDENTITY_ANNOTATION = 'nestri.io/identity'
/** The entries of the portal's ConfigMap and Secrets. */
export const PORTAL_FILES = {
  sessions: 'sessions.json',
  people: 'people.json',
  results: 'results.json',
  key: 'key.json',
} as const

/** The game of a room, for metrics: its NestriGame in a library, and otherwise the room's own name. */
export function gameNameOf({ metadata }: KubeObject): string {
  return metadata.labels?.[GAME_LABEL] ?? metadata.name
}
