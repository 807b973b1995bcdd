// SPDX-License-Identifier: Apache-2.0
// The portal's surroundings on a cluster: one relay, and the games and sessions of its namespace.

import type { Backend, Game as PortalGame, RelayAddress } from '@nestri/portal'
import { hasFixedLayout, maxVideoSize, pauseSecondsOf, runsRetroArch, sessionSpec } from '@nestri/room'
import { COVER_ANNOTATION, UNKNOWN_PLAYERS_ANNOTATION } from '../api/collection.ts'
import { conditionOf } from '../api/conditions.ts'
import { gameFault, gameProblems } from '../api/game-groups.ts'
import { GAMES, LIBRARY_LABEL, PORTAL_FILES } from '../api/game.ts'
import type { Game } from '../api/game.ts'
import { relayNames, RELAYS } from '../api/relay.ts'
import type { Relay } from '../api/relay.ts'
import { ROOMS } from '../api/room.ts'
import type { Informer, KubeClient } from '../kube/contract.ts'
import type { Kube } from '../kube/kube.ts'
import type { ManagedInformer } from '../kube/manager.ts'
import { resources, resourceType } from '../kube/objects.ts'
import type { KubeObject, ObjectKey } from '../kube/objects.ts'
import { sharingRoomParts } from '../library/informers.ts'
import { clusterTestProblem, unenforcedProblem } from '../library/test-problem.ts'
import { documentStore } from './document-store.ts'
import type { ClusterDocument } from './document-store.ts'
import { statusOf } from './room-status.ts'

interface EndpointSlice extends KubeObject {
  endpoints: { addresses: string[]; targetRef?: { name: string } }[] | null
}

/** They name a replaced pod at once. DNS would deny it for another 30 s. */
const SLICES = resourceType<EndpointSlice>('discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices')
/** Changes of games within this time go to the pages together. `kubectl apply` may bring thousands. */
const GAMES_MS = 250

export interface ClusterBackend extends Omit<Backend, 'sign'> {
  informers: ManagedInformer[]
  people: ClusterDocument
  sessions: ClusterDocument
  relay: () => Relay | undefined
}

export function clusterBackend(kube: Kube, { namespace, name }: ObjectKey, acceptsUnenforced = false): ClusterBackend {
  const { client } = kube
  const games = kube.informer(GAMES, { namespace, transform: sharingRoomParts() })
  const rooms = kube.informer(ROOMS, { namespace, labelSelector: `${LIBRARY_LABEL}=${name}` })
  const relays = kube.informer(RELAYS, { namespace })
  const slices = kube.informer(SLICES, {
    namespace,
    labelSelector: `kubernetes.io/service-name=${relayNames.headlessService(name)}`,
  })
  const relay = (): Relay | undefined => relays.get({ namespace, name })
  let list: PortalGame[] | undefined
  let problems: string[] | undefined
  return {
    informers: [games, rooms, relays, slices],
    relay,
    games: () => (list ??= [...games.list()].map((game) => gameOf(game, acceptsUnenforced))),
    problems: () => (problems ??= gameProblems(games.list())),
    cover: async (game) => {
      const stored = await client.get(resources.configMaps, { namespace, name: `${game}-cover` })
      return Buffer.from(Object.values(stored?.binaryData ?? {})[0] ?? '', 'base64')
    },
    homes: async () => await homesIn(client, namespace),
    people: documentStore(
      client,
      resources.secrets,
      { namespace, name: relayNames.portalPeople(name) },
      PORTAL_FILES.people,
    ),
    sessions: documentStore(
      client,
      resources.configMaps,
      { namespace, name: relayNames.portalSessions(name) },
      PORTAL_FILES.sessions,
    ),
    results: documentStore(
      client,
      resources.secrets,
      { namespace, name: relayNames.portalResults(name) },
      PORTAL_FILES.results,
    ),
    rooms: () => new Map([...rooms.list()].map((room) => [room.metadata.name, statusOf(room)])),
    capacity: () => {
      const most = relay()?.spec.portal?.maxSessions ?? 0
      return { usual: most, most }
    },
    relays: () => addressesOf(slices, relay()),
    roomPrefix: `${namespace}.`,
    onChange: (listener) => {
      for (const informer of [rooms, relays, slices]) informer.onChange(listener)
      let timer: NodeJS.Timeout | undefined
      games.onChange((before, now) => {
        if (before && now && shownOf(before) === shownOf(now)) return
        timer ??= setTimeout(() => {
          timer = list = problems = undefined
          listener()
        }, GAMES_MS)
      })
    },
  }
}

/** By name and not by label, because a room also mounts a claim that was restored or made by hand. */
async function homesIn(client: KubeClient, namespace: string): Promise<string[]> {
  const claims = await client.list(resources.persistentVolumeClaims, { namespace })
  return claims.flatMap(({ metadata }) => /^(.+)-home$/.exec(metadata.name)?.[1] ?? [])
}

/** Changes with anything that a page shows of the game. */
function shownOf(game: Game): string {
  return JSON.stringify([gameOf(game, false), gameFault(game)?.message])
}

function gameOf({ metadata, spec, status }: Game, acceptsUnenforced: boolean): PortalGame {
  const { title, groups, home, system, description, needsKeyboard } = spec
  const room = sessionSpec(spec)
  const { session, flavor, input, runner } = room
  const accepted = conditionOf(status?.conditions, 'Accepted')
  const problem = accepted?.status === 'False' ? accepted.message : undefined
  // Covers are not watched. The page draws its own if this one turns out to be missing.
  return {
    id: metadata.name,
    title,
    groups,
    home,
    system,
    description,
    needsKeyboard,
    collects: spec.collect,
    hasFixedLayout: hasFixedLayout(spec, room),
    // Without a core, RetroArch shows its menu.
    isEmulated: flavor === 'retroarch' && runner.launchCommand.some((word) => /^(-L|--libretro)/.test(word)),
    hasEmulatorMenu: runsRetroArch(room),
    ...(flavor === 'windows' && { hasPrefix: true }),
    // Launchers get a looser seccomp profile, and hold the logins of shops.
    hasRestrictedPod: flavor !== 'steam' && !runner.allowSandbox,
    testProblem: clusterTestProblem(spec, room),
    newTestProblem: acceptsUnenforced ? undefined : unenforcedProblem(conditionOf(status?.conditions, 'Confined')),
    gamepadPreset: input.gamepadMapping?.[0]?.preset,
    seats: session.seats,
    hasUnknownPlayers: metadata.annotations?.[UNKNOWN_PLAYERS_ANNOTATION] !== undefined,
    pauseSeconds: pauseSecondsOf(session),
    maxSize: maxVideoSize(room),
    cover: (metadata.annotations?.[COVER_ANNOTATION] ?? String(metadata.generation)) || undefined,
    problem,
  }
}

function addressesOf(slices: Informer<EndpointSlice>, relay: Relay | undefined): RelayAddress[] {
  if (relay === undefined) return []
  const endpoints = [...slices.list()].flatMap((slice) => slice.endpoints ?? [])
  // A pod with two address families is in two slices, and takes one connection.
  const hosts = new Map(endpoints.map(({ targetRef, addresses: [host = ''] }) => [targetRef?.name ?? host, host]))
  return [...hosts].map(([pod, host]) => ({ name: `relay pod ${pod}`, host, port: relay.spec.endpointPort }))
}
