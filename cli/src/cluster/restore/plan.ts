// SPDX-License-Identifier: Apache-2.0
// Decides what a restore does with each object other than claims and volumes. Keys, accounts and Nestri's own kinds
// take the place of those that exist. Anything else is only created if it is missing. Pure.

import { isDeepStrictEqual } from 'node:util'
import { isRestriction } from '@nestri/collections'
import { annotatedOffset } from '@nestri/operator/api/access-generation'
import { COLLECTIONS } from '@nestri/operator/api/collection'
import { GAMES, LIBRARY_LABEL, PORTAL_FILES } from '@nestri/operator/api/game'
import { RELAY_LABEL } from '@nestri/operator/api/labels'
import { relayNames, RELAYS } from '@nestri/operator/api/relay'
import { ROOMS } from '@nestri/operator/api/room'
import { commonAudience } from '@nestri/protocol/library'
import { peopleIn } from '../backup/accounts.ts'
import {
  CLAIMS,
  idOf,
  isMoonlightSecret,
  isNestriKind,
  isOfChart,
  isOfOperator,
  ofType,
  releaseOf,
  VOLUMES,
} from '../backup/kinds.ts'
import type { Saved } from '../backup/kinds.ts'
import { portable } from '../backup/portable.ts'

export interface Step {
  /** `recreate` deletes the live object first. `rebind` offers a released volume to a new claim. */
  action: 'create' | 'update' | 'recreate' | 'rebind'
  object: Saved
  live?: Saved | undefined
}

/** Whether an object belongs to an installation of the chart. Helm keeps Moonlight's keys beyond that. */
export function isOfInstallation(object: Saved): boolean {
  return (isOfChart(object) || releaseOf(object) !== undefined) && !isMoonlightSecret(object)
}

/**
 * The steps, in the order of `wanted`.
 * @throws if an object is still being deleted
 */
export function planObjects(wanted: readonly Saved[], existing: readonly Saved[]): Step[] {
  const byId = new Map(existing.map((object) => [idOf(object), object]))
  const steps: Step[] = []
  const getsKeys = ({ metadata }: Saved): boolean =>
    steps.some((step) => setsRelayKeys(step) && step.object.metadata.labels?.[RELAY_LABEL] === metadata.name)
  for (const saved of wanted.filter(({ kind }) => kind !== CLAIMS.kind && kind !== VOLUMES.kind)) {
    const live = byId.get(idOf(saved))
    const object = live === undefined ? saved : withRestrictions(saved, live)
    if (live === undefined) steps.push({ action: 'create', object })
    else if (live.metadata.deletionTimestamp)
      throw new Error(`${idOf(live)} is being deleted; try again when it is gone`)
    // The operator remembers the keys of a relay for as long as that exists.
    else if (object.kind === RELAYS.kind && getsKeys(object)) steps.push({ action: 'recreate', object, live })
    // Git may have made the room again, with an offset that voids the backup's links. Relays never lower a room's
    // generation, so it needs a new uid. With the same keys, those links were ended on purpose, and stay so.
    else if (isLaterRoom(live, object) && steps.some((step) => bringsBackKeys(step, live)))
      steps.push({ action: 'recreate', object: withFixedFields(object, live), live })
    else if (replaces(object, live))
      steps.push({ action: live.immutable ? 'recreate' : 'update', object: withFixedFields(object, live), live })
  }
  return steps
}

function setsRelayKeys({ object }: Step): boolean {
  return isRelaySecret(object)
}

/** Whether the room's relay has none of the backup's signing keys before this step. */
function bringsBackKeys({ object, live }: Step, room: Saved): boolean {
  const relay = object.metadata.labels?.[RELAY_LABEL] ?? ''
  const isOfRoom = (ofType(ROOMS, [room])[0]?.status?.relay?.name ?? relay) === relay
  const isSigning = object.kind === 'Secret' && object.metadata.name === relayNames.signingKeys(relay)
  return isSigning && isOfRoom && Object.keys(object.data ?? {}).every((file) => live?.data?.[file] === undefined)
}

function isRelaySecret(object: Saved): boolean {
  return object.kind === 'Secret' && object.metadata.labels?.[RELAY_LABEL] !== undefined
}

function isLaterRoom(live: Saved, saved: Saved): boolean {
  return live.kind === ROOMS.kind && (annotatedOffset(live) ?? 0) > (annotatedOffset(saved) ?? 0)
}

/** A restore shows no game to further people. A collection's overrides depend on each other, so they stay together. */
function withRestrictions(object: Saved, live: Saved): Saved {
  const [oldGame, game] = ofType(GAMES, [object, live])
  if (oldGame !== undefined && game !== undefined) {
    const groups = [...(commonAudience(oldGame.spec.groups, game.spec.groups) ?? game.spec.groups)]
    return { ...oldGame, spec: { ...oldGame.spec, groups } }
  }
  const [old, now] = ofType(COLLECTIONS, [object, live])
  if (old === undefined || now === undefined || ![now.spec, ...now.spec.overrides].some(isRestriction)) return object
  const restrictionsOf = ({ spec }: typeof now): unknown => [spec.path, spec.groups, spec.overrides]
  return isDeepStrictEqual(restrictionsOf(old), restrictionsOf(now)) ? object : { ...old, spec: now.spec }
}

/** The API server refuses to lower a room's access generation, or to take back what its volume has become. */
function withFixedFields(object: Saved, live: Saved): Saved {
  const [old, now] = ofType(ROOMS, [object, live])
  if (old === undefined || now === undefined) return object
  const accessGeneration = Math.max(old.spec.session.accessGeneration, now.spec.session.accessGeneration)
  const { enabled, existingClaim, mountPath } = old.spec.storage.saves
  const storage = { ...old.spec.storage, saves: { ...now.spec.storage.saves, enabled, existingClaim, mountPath } }
  return { ...old, spec: { ...old.spec, storage, session: { ...old.spec.session, accessGeneration } } }
}

function replaces(object: Saved, live: Saved): boolean {
  if (!isNestriKind(object) && !isOfOperator(object) && !isMoonlightSecret(object)) return false
  const { spec, data } = portable(live)
  const kept = (files: Saved['data']): unknown => (isRelaySecret(object) ? withoutCertificate(files) : files)
  return !isDeepStrictEqual([object.spec, kept(object.data)], [spec, kept(data)])
}

/** The operator adds and renews a self-signed certificate, which makes no other relay of it. */
function withoutCertificate(files: Saved['data']): unknown {
  return Object.fromEntries(Object.entries(files ?? {}).filter(([name]) => !name.startsWith('tls.')))
}

/** Whether a step needs --replace. The documents of a library that nobody has joined do not. */
export function needsConsent({ action, live }: Step): boolean {
  if (live === undefined || action === 'rebind') return false
  if (!isOfOperator(live) || live.metadata.labels?.[LIBRARY_LABEL] === undefined) return true
  if (live.data?.[PORTAL_FILES.results] !== undefined) return true
  try {
    const people = peopleIn(live)
    return people.length > 1 || people.some(({ devices }) => devices.length > 0)
  } catch {
    // Damaged accounts may still be repaired.
    return true
  }
}
