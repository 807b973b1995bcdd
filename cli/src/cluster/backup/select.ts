// SPDX-License-Identifier: Apache-2.0
// Chooses the objects of a backup: Nestri's, the chart's, and what those refer to. Other applications may share the
// namespace. Pure.

import { MOVED_GAMES } from '@nestri/operator/api/collection'
import { GAMES, LIBRARY_LABEL } from '@nestri/operator/api/game'
import { INSTANCE_LABEL, RELAY_LABEL, ROOM_LABEL } from '@nestri/operator/api/labels'
import { RELAYS } from '@nestri/operator/api/relay'
import { ROOMS } from '@nestri/operator/api/room'
import type { Room } from '@nestri/operator/api/room'
import { holdsResultFiles } from '@nestri/operator/api/home-jobs'
import type { PersistentVolumeClaim, Service } from '@nestri/operator/kube/objects'
import { SESSION_ROOM } from '@nestri/protocol/library'
import {
  backupClaimsIn,
  CLAIMS,
  idOf,
  isNestriKind,
  isOfChart,
  isOfOperator,
  ofType,
  releaseOf,
  VOLUMES,
} from './kinds.ts'
import type { Saved } from './kinds.ts'

/** The fields that name an object, by its kind. The name is the field's value, or its `name`. */
const REFERENCES = Object.entries({
  Secret: /secret(s|name|ref|keyref)?$/i,
  ConfigMap: /^configMap(Key)?(Ref)?$/,
  ServiceAccount: /^serviceAccountName$/,
  PersistentVolumeClaim: /^(existingClaim|claimName)$/,
  PersistentVolume: /^volumeName$/,
  ResourceClaimTemplate: /^resourceClaimTemplateName$/,
  Issuer: /^(issuerRef|cert-manager\.io\/issuer)$/,
  // A route names the relay's Service, which has the relay's name.
  NestriRelay: /^(service|backendRefs)$/,
})
/** These belong to the backup if they refer to something in it. */
const REFERRERS: Record<string, string> = { Ingress: RELAYS.kind, HTTPRoute: RELAYS.kind, Certificate: 'Secret' }

/** The objects to back up, in the order of `all`. */
export function selectObjects(all: readonly Saved[]): Saved[] {
  const releases = new Set(all.filter(isOfChart).map(({ metadata }) => metadata.labels?.[INSTANCE_LABEL] ?? ''))
  const candidates = all.filter((object) => !object.metadata.deletionTimestamp && !isMadeAgain(object))
  const isOurs = (object: Saved): boolean =>
    isNestriKind(object) || isOfOperator(object) || isOfChart(object) || releases.has(releaseOf(object) ?? '/')
  const chosen = new Set<Saved>()
  const named = new Set<string>()
  const isRelated = (object: Saved): boolean =>
    named.has(idOf(object)) ||
    (object.kind in REFERRERS &&
      !object.metadata.ownerReferences?.length &&
      referencesOf(object).some((id) => id.startsWith(`${REFERRERS[object.kind]}/`) && named.has(id)))
  let added = candidates.filter(isOurs)
  const withFiles = new Set<Saved>(savesClaims(all))
  while (added.length > 0) {
    for (const object of added) {
      chosen.add(object)
      for (const id of [idOf(object), ...(withFiles.has(object) ? [] : referencesOf(object))]) named.add(id)
    }
    added = candidates.filter((object) => !chosen.has(object) && isRelated(object))
  }
  return all.filter((object) => chosen.has(object))
}

/** The claims whose files belong in a backup: homes, and the saves of rooms. */
export function savesClaims(objects: readonly Saved[]): PersistentVolumeClaim[] {
  const specs = [
    ...ofType(ROOMS, objects).map(({ spec }) => spec),
    ...ofType(GAMES, objects).map(({ spec }) => spec.room as Partial<Room['spec']>),
  ]
  const existing = new Set(specs.map(({ storage }) => storage?.saves?.existingClaim))
  // The operator refuses such a room, and each backup would hold all earlier ones.
  for (const name of backupClaimsIn(objects)) existing.delete(name)
  return ofType(CLAIMS, objects).filter(
    (claim) => (isOfOperator(claim) && holdsState(claim)) || existing.has(claim.metadata.name),
  )
}

/**
 * Whether the claim is deleted with its room. A room with `retain: false` may also have found a retained claim, and one
 * whose `retain` is now true may still own its claim.
 */
export function goesWithRoom({ metadata }: PersistentVolumeClaim, rooms: readonly Room[]): boolean {
  return rooms.some(
    (room) => !room.spec.storage.saves.retain && metadata.ownerReferences?.some(({ uid }) => uid === room.metadata.uid),
  )
}

function isMadeAgain(object: Saved): boolean {
  const { labels = {}, annotations = {} } = object.metadata
  // Sessions end with the backup, or games would start for people who are not there.
  if (object.kind === ROOMS.kind) return LIBRARY_LABEL in labels && SESSION_ROOM.test(object.metadata.name)
  if (object.kind === VOLUMES.kind)
    return (
      'pv.kubernetes.io/provisioned-by' in annotations &&
      ofType(VOLUMES, [object])[0]?.spec?.persistentVolumeReclaimPolicy !== 'Retain'
    )
  return isOfOperator(object) ? !holdsState(object) : 'helm.sh/hook' in annotations
}

function holdsState(child: Saved): boolean {
  const { labels = {} } = child.metadata
  switch (child.kind) {
    case 'Secret':
      return !(ROOM_LABEL in labels)
    case 'ConfigMap':
      return LIBRARY_LABEL in labels || child.metadata.name === MOVED_GAMES
    case 'Service':
      // Its node ports are in links.
      return (child as Service).spec?.type !== 'ClusterIP'
    default:
      return child.kind === CLAIMS.kind && !(RELAY_LABEL in labels) && !holdsResultFiles(child)
  }
}

/** `KIND/NAME` of everything that an object names. */
function referencesOf({ metadata, ...object }: Saved): string[] {
  const found = object.kind === GAMES.kind ? [`ConfigMap/${metadata.name}-cover`] : []
  const visit = (field: string, value: unknown): void => {
    if (Array.isArray(value)) for (const item of value) visit(field, item)
    else if (typeof value === 'object')
      for (const [key, inner] of Object.entries(value ?? {})) visit(key === 'name' ? field : key, inner)
    else if (typeof value === 'string' && value !== '')
      for (const [kind, pattern] of REFERENCES) if (pattern.test(field)) found.push(`${kind}/${value}`)
  }
  visit('', [{ ...object, data: undefined, status: undefined }, metadata.annotations])
  return found
}
