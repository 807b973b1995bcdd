// SPDX-License-Identifier: Apache-2.0
// Answers a portal's requests for homes: starts a pod on one, or deletes one. The portal faces the Internet, so a request
// reaches only the homes of its own library, and only while no room has them.

import { sessionSpec } from '@nestri/room'
import { messageOf } from '@nestri/runtime'
import { LIBRARY_LABEL } from '../api/game.ts'
import { answerIn, ANSWERS_ANNOTATION, holdsResultFiles, mayBeHomeOf, requestsIn } from '../api/home-jobs.ts'
import type { HomeAnswer, HomeRequest } from '../api/home-jobs.ts'
import { claimEntry, inventoryOf } from '../api/inventory.ts'
import { MANAGED_BY_SELECTOR } from '../api/labels.ts'
import { containerStatus, disruptionOf, isTerminal, outcomeOf } from '../api/own-container.ts'
import { relayNames } from '../api/relay.ts'
import type { Relay } from '../api/relay.ts'
import type { Room } from '../api/room.ts'
import { limitRangesOf } from '../helper-pods/resources.ts'
import type { ReconcileResult } from '../kube/contract.ts'
import { createController } from '../kube/controller.ts'
import type { Controller } from '../kube/controller.ts'
import { isApiError } from '../kube/errors.ts'
import { isOwnedBy, keyOf, keyText, resources } from '../kube/objects.ts'
import type { PersistentVolumeClaim, Pod } from '../kube/objects.ts'
import { savesClaim } from '../room/children/references.ts'
import { newClaim } from '../room/children/saves.ts'
import { countHomes } from '../room/observe/count-homes.ts'
import { VolumeTerms } from '../room/observe/volume-terms.ts'
import { HOLDS_BACKUPS, isBackupClaim } from '../room/state/backup-claim.ts'
import { INDEX } from '../room/state/informers.ts'
import type { RoomInformers } from '../room/state/informers.ts'
import { deleteClaim, followErasure, isEvicted, JOB_CONTAINER, withoutErasure } from './home-deletion.ts'
import { claimNameOf, homeJobName, renderHomeJobPod, resultsClaim } from './home-job-pod.ts'
import { homeRoom } from './home-room.ts'
import { namedBy } from './informers.ts'
import type { LibraryOptions } from './informers.ts'

/** Of one library at once. */
const MAX_PODS = 4
const MAX_DETAIL_CHARS = 500
const RETRY = { requeueAfterMs: 1_000 }

/** Pods have HOME_JOB_INDEXERS. */
type HomeOptions = LibraryOptions & { informers: Pick<RoomInformers, 'pods' | 'nodes' | 'claims'> }
type Pass = HomeOptions & { relay: Relay; namespace: string; signal: AbortSignal }
type Answer = Omit<HomeAnswer, 'id'>

/** Makes the controller; it works once it is run. */
export function createHomeController(options: HomeOptions): Controller {
  const { relays, configMaps, pods } = options.informers
  const controller = createController({
    ...options,
    name: 'home',
    workers: 1,
    reconcile: async (key, { signal }) => {
      const relay = relays.get(key)
      if (relay === undefined || relay.metadata.deletionTimestamp !== undefined) return undefined
      return await reconcile({ ...options, relay, namespace: key.namespace, signal })
    },
  })
  controller.watch(relays)
  controller.watch(configMaps, namedBy(LIBRARY_LABEL))
  controller.watch(pods, namedBy(LIBRARY_LABEL))
  return controller
}

async function reconcile(pass: Pass): Promise<ReconcileResult> {
  const { client, informers, relay, namespace, signal } = pass
  const document = informers.configMaps.get({ namespace, name: relayNames.portalSessions(relay.metadata.name) })
  const requests = relay.spec.portal === undefined ? [] : requestsIn(document)
  const pods = informers.pods.byIndex(LIBRARY_LABEL, keyText(keyOf(relay)))
  // The portal may be gone, and an injected container would keep a finished job's pod on the home.
  const open = requests.filter(({ id }) => !['refused', 'deleted'].includes(answerIn(document, id)?.state ?? ''))
  const unwanted = pods.filter(
    (pod) => isEvicted(pod) || !open.some((request) => homeJobName(request) === pod.metadata.name),
  )
  for (const pod of unwanted) await removePod(pass, pod)
  const answers: HomeAnswer[] = []
  for (const request of requests) {
    const { state, detail } = await answerTo(pass, request, pods, answerIn(document, request.id))
    answers.push({ id: request.id, state, detail: detail.slice(0, MAX_DETAIL_CHARS) })
  }
  const text = JSON.stringify(answers)
  if (document !== undefined && text !== (document.metadata.annotations?.[ANSWERS_ANNOTATION] ?? '[]'))
    await client.mergePatch(
      resources.configMaps,
      keyOf(document),
      { metadata: { annotations: { [ANSWERS_ANNOTATION]: text } } },
      signal,
    )
  return unwanted.length > 0 || answers.some(({ state }) => state === 'waiting') ? RETRY : undefined
}

/** A pod on a lost node would keep rooms out of its home for ever. The home's lock still keeps the two apart. */
async function removePod({ client, clock, signal }: Pass, pod: Pod): Promise<void> {
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata
  if (deletionTimestamp === undefined) await client.delete(resources.pods, keyOf(pod), { signal })
  else if (deletionGracePeriodSeconds !== 0 && clock.unixMs() > Date.parse(deletionTimestamp))
    await client.delete(resources.pods, keyOf(pod), { gracePeriodSeconds: 0, signal })
}

async function answerTo(
  pass: Pass,
  request: HomeRequest,
  pods: readonly Pod[],
  earlier: Answer | undefined,
): Promise<Answer> {
  const pod = pods.find(({ metadata }) => metadata.name === homeJobName(request))
  if (pod !== undefined && request.action !== 'delete') return stateOf(pod)
  if (earlier !== undefined && earlier.state !== 'waiting') return earlier
  try {
    return await advance(pass, request, pod)
  } catch (error) {
    pass.signal.throwIfAborted()
    const detail = messageOf(error).slice(0, MAX_DETAIL_CHARS)
    pass.recorder.record(pass.relay, { type: 'Warning', reason: 'HomeJobRefused', action: 'OpenHome', note: detail })
    return { state: 'refused', detail }
  }
}

function stateOf(pod: Pod): Answer {
  const { podIP, conditions = [] } = pod.status ?? {}
  if (outcomeOf(pod, JOB_CONTAINER) !== undefined)
    return {
      state: 'refused',
      detail: `pod ${pod.metadata.name} ${disruptionOf(pod) ? 'was evicted' : 'has ended early'}`,
    }
  const container = containerStatus(pod, JOB_CONTAINER)
  if (container?.ready === true && podIP !== undefined) return { state: 'ready', detail: podIP }
  const why = container?.state?.waiting?.reason ?? conditions.find(({ status }) => status === 'False')?.reason
  return { state: 'waiting', detail: `their pod is not ready (${why ?? 'Pending'})` }
}

/** @throws with the reason for a refusal */
async function advance(pass: Pass, request: HomeRequest, pod: Pod | undefined): Promise<Answer> {
  const { client, informers, relay, namespace, signal } = pass
  const key = { namespace, name: claimNameOf(request, relay) }
  const claim = await client.get(resources.persistentVolumeClaims, key, signal)
  if (request.action === 'results') return await openResults(pass, request, claim)
  if (claim === undefined && request.action === 'delete') return { state: 'deleted', detail: '' }
  requireOwnHome(pass, key.name, claim)
  const isUsed = informers.pods.byIndex(INDEX.claim, keyText(key)).some((one) => !isTerminal(one))
  if (isUsed && pod === undefined) return { state: 'waiting', detail: 'another room is using them' }
  if (claim !== undefined && request.action === 'delete') return await deleteHome(pass, request, claim, pod)
  if (claim?.metadata.deletionTimestamp !== undefined)
    return { state: 'waiting', detail: 'their volume is being deleted' }
  return await startPod(pass, request, claim)
}

async function openResults(
  pass: Pass,
  request: HomeRequest,
  found: PersistentVolumeClaim | undefined,
): Promise<Answer> {
  const { client, config, relay, namespace, signal } = pass
  const claim = found ?? (await client.create(resources.persistentVolumeClaims, resultsClaim(relay), signal))
  const { name, deletionTimestamp } = claim.metadata
  if (!holdsResultFiles(claim) || isBackupClaim(config, namespace, name))
    throw new Error(`the volume ${name} exists, and was not made for testers' files`)
  if (deletionTimestamp !== undefined) return { state: 'waiting', detail: 'their volume is being deleted' }
  return await startPod(pass, request, claim)
}

async function deleteHome(
  pass: Pass,
  request: HomeRequest,
  claim: PersistentVolumeClaim,
  pod: Pod | undefined,
): Promise<Answer> {
  const { name, uid, deletionTimestamp } = claim.metadata
  if (uid !== request.claimUid) throw new Error(`${name} is not the volume that was to be deleted`)
  // No pod can mount a claim that is being deleted.
  if (!claim.spec?.volumeName || deletionTimestamp !== undefined) return await deleteClaim(pass, claim)
  if (pod !== undefined) return await followErasure(pass, claim, pod)
  try {
    await startPod(pass, request, claim)
    return { state: 'waiting', detail: 'the pod that erases them has not started' }
  } catch (error) {
    if (!isApiError(error, 'Forbidden')) throw error
    return await withoutErasure(pass, claim, error.message)
  }
}

function requireOwnHome(
  { informers, config, relay, namespace }: Pass,
  name: string,
  claim: PersistentVolumeClaim | undefined,
): void {
  if (isBackupClaim(config, namespace, name)) throw new Error(`the volume ${name} cannot be used: ${HOLDS_BACKUPS}`)
  const library = relay.metadata.name
  const isOtherRooms = (room: Room): boolean =>
    room.metadata.namespace === namespace &&
    !isOwnedBy(room, relay) &&
    [savesClaim(room), room.spec.storage.library.existingClaim].includes(name)
  const isLabelled = claim?.metadata.labels?.[LIBRARY_LABEL] === library
  if (
    (claim === undefined || mayBeHomeOf(library, claim)) &&
    (isLabelled || ![...informers.rooms.list()].some(isOtherRooms))
  )
    return
  throw new Error(
    `the volume ${name} is not a home of this library; its administrator can label it ${LIBRARY_LABEL}=${library}`,
  )
}

async function startPod(pass: Pass, request: HomeRequest, claim: PersistentVolumeClaim | undefined): Promise<Answer> {
  const { client, informers, config, relay, namespace, signal } = pass
  // The cache may not have our last pods yet, and the limit must hold.
  const labelSelector = `${MANAGED_BY_SELECTOR},${LIBRARY_LABEL}=${relay.metadata.name}`
  const live = await client.list(resources.pods, { namespace, labelSelector, signal })
  const own = live.find(({ metadata }) => metadata.name === homeJobName(request))
  if (own !== undefined) return stateOf(own)
  if (live.length >= MAX_PODS) return { state: 'waiting', detail: 'too many other saved games are open' }
  const games = [...informers.games.list()].filter(
    ({ metadata, spec }) => metadata.namespace === namespace && spec.home.of === 'person',
  )
  const game = games.find(({ metadata }) => metadata.name === request.game)
  const room = homeRoom(relay, request.home, game ?? games[0])
  if (claim === undefined) await createClaim(pass, room, request.action === 'create' && game !== undefined)
  const gameTolerations = games.flatMap((one) => sessionSpec(one.spec).scheduling.tolerations)
  const nodes = [...informers.nodes.list()]
  const { storageClassName } = claim?.spec ?? room.spec.storage.home ?? {}
  const homes = { claims: informers.claims.list(), nodes, volumes: new VolumeTerms(client), storageClassName }
  const homeCounts = claim?.spec?.volumeName ? undefined : await countHomes(homes, signal)
  const limitRanges = await limitRangesOf(client, namespace, signal)
  const pod = renderHomeJobPod({ request, relay, room, claim, gameTolerations, nodes, homeCounts, limitRanges, config })
  return stateOf(await client.create(resources.pods, pod, signal))
}

async function createClaim({ client, relay, signal }: Pass, room: Room, isWanted: boolean): Promise<void> {
  const name = savesClaim(room) ?? ''
  if (!isWanted) throw new Error(`there is no volume ${name}`)
  if (inventoryOf(relay).awaits.includes(claimEntry(name)))
    throw new Error(`the volume ${name} has yet to be restored from the backup`)
  await client.create(resources.persistentVolumeClaims, newClaim(room), signal)
}
