// SPDX-License-Identifier: Apache-2.0
// Turns a portal's wishes into NestriRooms. The portal faces the Internet, so a wish chooses only among the games of the
// namespace, and within the relay's `maxSessions`.

import { NESTRI_ROOM_API_VERSION, parseMessage } from '@nestri/protocol'
import { SESSION_ROOM, wishList } from '@nestri/protocol/library'
import type { Wish } from '@nestri/protocol/library'
import { sessionSpec } from '@nestri/room'
import { messageOf } from '@nestri/runtime'
import { isOwnerless } from '../api/adoption.ts'
import { conditionOf } from '../api/conditions.ts'
import {
  FRESH_LABEL,
  GAME_LABEL,
  LIBRARY_LABEL,
  PERSON_LABEL,
  PORTAL_FILES,
  SAVES_LIMITS_ANNOTATION,
} from '../api/game.ts'
import { awaitedByRelay } from '../api/inventory.ts'
import { MANAGED_BY } from '../api/labels.ts'
import { relayNames, relayOwner } from '../api/relay.ts'
import type { Relay } from '../api/relay.ts'
import { ROOMS } from '../api/room.ts'
import type { Room } from '../api/room.ts'
import type { ReconcileResult } from '../kube/contract.ts'
import { createController } from '../kube/controller.ts'
import type { Controller } from '../kube/controller.ts'
import { isOwnedBy, keyOf, keyText, resources } from '../kube/objects.ts'
import type { ConfigMap, ResourceType, Secret } from '../kube/objects.ts'
import { enforcementIn } from '../room/state/enforcement.ts'
import { gameAccepted } from './game-controller.ts'
import { withHomeClass } from './home-room.ts'
import { namedBy } from './informers.ts'
import type { LibraryOptions } from './informers.ts'
import { applyFilesToken, collectAnnotations } from './session-files.ts'
import { identityAnnotations } from './session-identity.ts'
import { clusterTestProblem, NOT_KNOWN_ENFORCED } from './test-problem.ts'
import { hasNeverStarted, waitingSpecPatch } from './waiting-session.ts'

const RETRY = { requeueAfterMs: 5_000 }

interface Pass extends LibraryOptions {
  relay: Relay
  namespace: string
  signal: AbortSignal
}

export function createSessionController(options: LibraryOptions): Controller {
  const { relays, rooms, games, configMaps } = options.informers
  /** The uids of the relays whose Secret for testers' records this process has applied. Those of 0.4.0 lack it. */
  const withResults = new Set<string | undefined>()
  const controller = createController({
    ...options,
    name: 'library',
    workers: 1,
    reconcile: async (key, { signal }) => {
      const relay = relays.get(key)
      // Its rooms go with it.
      if (relay === undefined || relay.metadata.deletionTimestamp !== undefined) return undefined
      // Empty accounts must not take the place of those that a restore has yet to bring.
      if (awaitedByRelay(relay).length > 0) return undefined
      const pass = { ...options, relay, namespace: key.namespace, signal }
      const result = await reconcile(pass)
      if (relay.spec.portal !== undefined && !withResults.has(relay.metadata.uid)) {
        await applyDocument(pass, resources.secrets, relayNames.portalResults)
        withResults.add(relay.metadata.uid)
      }
      return result
    },
  })
  controller.watch(relays)
  controller.watch(configMaps, namedBy(LIBRARY_LABEL))
  controller.watch(rooms, namedBy(LIBRARY_LABEL))
  controller.watch(games, (game) =>
    rooms
      .byIndex(GAME_LABEL, keyText(keyOf(game)))
      .filter((room) => lacksClass(room) || hasNeverStarted(room))
      .flatMap(namedBy(LIBRARY_LABEL)),
  )
  return controller
}

async function reconcile(pass: Pass): Promise<ReconcileResult> {
  const { client, relay, namespace, signal } = pass
  const wishes = await readWishes(pass)
  if (wishes === undefined) return undefined
  const rooms = await sessionRooms(pass)
  for (const room of rooms)
    await follow(
      pass,
      room,
      wishes.find((wish) => wish.room === room.metadata.name),
    )
  const isMissingIn = (list: readonly Room[]) => (wish: Wish) =>
    !wish.hasRoom && !list.some(({ metadata }) => metadata.name === wish.room)
  if (!wishes.some(isMissingIn(rooms))) return undefined
  // The cache may not have our last rooms yet, and the limit must hold.
  const live = await client.list(ROOMS, { namespace, labelSelector: `${LIBRARY_LABEL}=${relay.metadata.name}`, signal })
  let result: ReconcileResult
  for (const wish of wishes.filter(isMissingIn(live))) {
    try {
      live.push(await create(pass, wish, live.length))
    } catch (error) {
      warn(pass, `no room for ${wish.person}: ${messageOf(error)}`)
      result = RETRY
    }
  }
  return result
}

/** The rooms of the relay's sessions. Restored ones are adopted, so that they end with their wishes. */
async function sessionRooms({ client, informers, relay, signal }: Pass): Promise<Room[]> {
  const rooms: Room[] = []
  for (const child of informers.rooms.byIndex(LIBRARY_LABEL, keyText(keyOf(relay)))) {
    if (isOwnedBy(child, relay)) rooms.push(child)
    else if (isOwnerless(child) && SESSION_ROOM.test(child.metadata.name)) {
      const metadata = { resourceVersion: child.metadata.resourceVersion, ownerReferences: [relayOwner(relay)] }
      rooms.push(await client.mergePatch(ROOMS, keyOf(child), { metadata }, signal))
    }
  }
  return rooms
}

/** Undefined = they are not known, and the rooms stay as they are. */
async function readWishes(pass: Pass): Promise<Wish[] | undefined> {
  const { informers, relay, namespace } = pass
  if (relay.spec.portal === undefined) return []
  const name = relayNames.portalSessions(relay.metadata.name)
  const stored = informers.configMaps.get({ namespace, name })
  if (stored === undefined) {
    await applyDocument(pass, resources.secrets, relayNames.portalPeople)
    await applyDocument(pass, resources.configMaps, relayNames.portalSessions)
    return undefined
  }
  const text = stored.data?.[PORTAL_FILES.sessions]
  try {
    return text === undefined ? [] : parseMessage(wishList, text, Infinity).sessions
  } catch (error) {
    warn(pass, `ConfigMap ${name}: ${messageOf(error)}`)
    return undefined
  }
}

/** It has no owner, so that the accounts outlive the relay and the chart. Data that is there stays. */
async function applyDocument(
  { client, relay, namespace, signal }: Pass,
  type: ResourceType<Secret | ConfigMap>,
  nameOf: (relay: string) => string,
): Promise<void> {
  const { name } = relay.metadata
  const labels = { 'app.kubernetes.io/managed-by': MANAGED_BY, [LIBRARY_LABEL]: name }
  const metadata = { namespace, name: nameOf(name), labels }
  await client.apply(type, { apiVersion: 'v1', kind: type.kind, metadata }, signal)
}

async function follow(pass: Pass, room: Room, wish: Wish | undefined): Promise<void> {
  const { client, informers, config, relay, namespace, signal } = pass
  if (wish === undefined) return await client.delete(ROOMS, keyOf(room), { signal })
  // The attempt that followed its creation may have failed.
  if (hasNeverStarted(room) && room.status?.nodeName === undefined) await giveFilesToken(pass, room)
  const game = informers.games.get({ namespace, name: room.metadata.labels?.[GAME_LABEL] ?? '' })
  if (game === undefined) return
  const { maxDurationSeconds } = sessionSpec(game.spec, wish).session
  if (maxDurationSeconds !== room.spec.session.maxDurationSeconds)
    await client.mergePatch(ROOMS, keyOf(room), { spec: { session: { maxDurationSeconds } } }, signal)
  const spec = waitingSpecPatch(room, { ...game, spec: withHomeClass(game.spec, relay) }, wish, config)
  // The API server refuses some changes, which must not hold up the other sessions.
  if (spec !== undefined)
    await client
      .mergePatch(ROOMS, keyOf(room), { spec }, signal)
      .catch((error: unknown) => warn(pass, `room ${wish.room} keeps its game's earlier spec: ${messageOf(error)}`))
  // A player who waits because of a mistyped storage class goes on once the host has corrected it.
  if (!lacksClass(room)) return
  const { storageClassName = null } = withHomeClass(game.spec, relay).home
  if (room.spec.storage.home && storageClassName !== (room.spec.storage.home.storageClassName ?? null))
    await client.mergePatch(ROOMS, keyOf(room), { spec: { storage: { home: { storageClassName } } } }, signal)
}

function lacksClass({ status }: Room): boolean {
  return conditionOf(status?.conditions, 'PodScheduled')?.reason === 'StorageClassNotFound'
}

async function create(pass: Pass, wish: Wish, running: number): Promise<Room> {
  const { client, informers, config, relay, namespace, signal } = pass
  const game = informers.games.get({ namespace, name: wish.game })
  if (game === undefined) throw new Error(`there is no NestriGame ${wish.game}`)
  const { status, message } = gameAccepted(game, config)
  if (status === 'False') throw new Error(message)
  const isClosed = config.acceptsUnenforced || enforcementIn(informers.configMaps, config).verdict === 'enforced'
  const unfit = wish.isTester && (isClosed ? clusterTestProblem(game.spec, sessionSpec(game.spec)) : NOT_KNOWN_ENFORCED)
  if (unfit !== undefined) throw new Error(`testers cannot play ${wish.game}: ${unfit}`)
  if (running >= (relay.spec.portal?.maxSessions ?? 0)) throw new Error('spec.portal.maxSessions is reached')
  const { name } = relay.metadata
  const labels = {
    [LIBRARY_LABEL]: name,
    [GAME_LABEL]: wish.game,
    [PERSON_LABEL]: wish.person,
    ...(wish.fresh && { [FRESH_LABEL]: 'true' }),
  }
  const annotations = {
    ...(wish.savesLimits && { [SAVES_LIMITS_ANNOTATION]: JSON.stringify(wish.savesLimits) }),
    ...identityAnnotations(game, informers.games.list()),
    ...(await collectAnnotations(pass, game, wish)),
  }
  const annotated = Object.keys(annotations).length > 0 && { annotations }
  const room = {
    apiVersion: NESTRI_ROOM_API_VERSION,
    kind: 'NestriRoom',
    metadata: { namespace, name: wish.room, labels, ...annotated, ownerReferences: [relayOwner(relay)] },
    spec: { ...sessionSpec(withHomeClass(game.spec, relay), wish), relayRef: { name } },
  }
  const created = await client.create(ROOMS, room, signal)
  await giveFilesToken(pass, created)
  return created
}

/** A game runs without it too. */
async function giveFilesToken(pass: Pass, room: Room): Promise<void> {
  await applyFilesToken(pass, room).catch((error: unknown) =>
    warn(pass, `room ${room.metadata.name} collects no files: ${messageOf(error)}`),
  )
}

function warn({ recorder, relay }: Pass, note: string): void {
  recorder.record(relay, { type: 'Warning', reason: 'SessionRefused', action: 'StartSession', note })
}
