// SPDX-License-Identifier: Apache-2.0
// Finds Secrets and ConfigMaps in a room's spec that belong to the operator or the chart. They are known by name, because
// one may be created after the pod that mounts it. Pure.

import { MOVED_GAMES } from '../../api/collection.ts'
import { relayNames } from '../../api/relay.ts'
import { childNames } from '../../api/room.ts'
import type { Room } from '../../api/room.ts'
import type { RoomConfig } from './config.ts'

const { signingKeys, relayKeys, portalKey, portalPeople, portalResults, portalSessions, exposure } = relayNames
const KEYS_AND_TOKENS = [
  childNames.runnerToken,
  childNames.invites,
  signingKeys,
  relayKeys,
  portalKey,
  portalPeople,
  portalResults,
]
/** The gateway's keys, Helm's record of a release, and a collection's list of restricted games. */
const OTHER_SECRET = /-moonlight$|^sh\.helm\.release\.|^nestri-restrictions-/
const OTHER_CONFIG_MAP =
  /^nestri-restore$|-(sandbox-profile|cover)$|-dashboard-(library|operator|relay-mesh|rooms|stream-quality)$/

/** The values of the reason InvalidSpec, if the room names such an object. */
export function ownObjectIn(
  { spec }: Room,
  { imagePullSecrets }: Pick<RoomConfig, 'imagePullSecrets'>,
): { field: string; value: string; expected: string } | undefined {
  const secret = [
    { field: 'spec.relayTokenSecret.name', value: spec.relayTokenSecret.name },
    ...spec.runner.env.map(({ valueFrom }) => ({
      field: 'spec.runner.env',
      value: valueFrom?.secretKeyRef?.name ?? '',
    })),
    ...(spec.runner.imagePullSecrets ?? []).map(({ name }) => ({ field: 'spec.runner.imagePullSecrets', value: name })),
  ].find(({ value }) => holdsKeys(value))
  if (secret !== undefined)
    return {
      ...secret,
      expected: 'Secrets that the operator makes are given to no game and to no relay outside the cluster',
    }
  const isOurSecret = (name: string): boolean =>
    holdsKeys(name) || OTHER_SECRET.test(name) || imagePullSecrets.includes(name)
  const file = spec.storage.files?.find(({ secretKeyRef, configMapKeyRef }) =>
    secretKeyRef === undefined ? isOurConfigMap(configMapKeyRef?.name ?? '') : isOurSecret(secretKeyRef.name),
  )
  return (
    file && {
      field: 'spec.storage.files',
      value: (file.secretKeyRef ?? file.configMapKeyRef)?.name ?? '',
      expected: 'a game gets no Secret or ConfigMap with a name that the operator or the chart uses',
    }
  )
}

function holdsKeys(secret: string): boolean {
  return KEYS_AND_TOKENS.some((nameOf) => secret.endsWith(nameOf('')))
}

/** Whether the operator or the chart may use this name. */
export function isOurConfigMap(name: string): boolean {
  const isOfRelay = [portalSessions, exposure].some((nameOf) => name.endsWith(nameOf('')))
  return isOfRelay || name === MOVED_GAMES || OTHER_CONFIG_MAP.test(name)
}
