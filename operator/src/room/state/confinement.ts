// SPDX-License-Identifier: Apache-2.0
// Decides what a cluster makes of `sandbox.network` and `storage.folders`, and names what it ignores (ADR 43). Pure.

import { createHash } from 'node:crypto'
import type { NestriRoomSpec } from '@nestri/protocol'
import type { Finding } from '../../api/conditions.ts'
import { finding } from '../../api/reasons.ts'
import type { Pod } from '../../kube/objects.ts'
import type { RoomConfig } from './config.ts'
import { isOnVolume, namedPaths, visiblePaths, volumeRoot } from './game-files.ts'

/** Has the `foldersDigest` of a pod that sees only parts of the games volume. */
export const FOLDERS_ANNOTATION = 'nestri.io/folders'

type Switches = Pick<RoomConfig, 'enforceSandbox' | 'networkPolicy'>

export interface ConfinedSubject {
  spec: NestriRoomSpec
  config: Switches
  /** The room's runner, whose mounts cannot change. */
  pod?: Pod | undefined
}

const ENFORCED = finding('Confined', 'Enforced')

/** A room can switch enforcement on, but not off. */
export function isEnforced({ sandbox }: NestriRoomSpec, config: Switches): boolean {
  return config.enforceSandbox || sandbox?.enforce === true
}

/** The network that the room really gets. `host` means that it has no policy. */
export function networkOf(spec: NestriRoomSpec, config: Switches): 'none' | 'internet' | 'host' {
  const wanted = (isEnforced(spec, config) && spec.sandbox?.network) || 'host'
  if (wanted === 'host') return config.networkPolicy ? 'internet' : 'host'
  // A policy cannot name the host of a URL.
  return spec.relayURL === '' ? wanted : 'internet'
}

/** Stands for the parts of the games volume that a new runner would see. Undefined if `storage.folders` has no effect. */
export function foldersDigest(spec: NestriRoomSpec, config: Switches): string | undefined {
  if (!isEnforced(spec, config) || namedPaths(spec).length === 0) return undefined
  return createHash('sha256')
    .update(JSON.stringify(visiblePaths(spec, true)))
    .digest('hex')
    .slice(0, 16)
}

/** The condition Confined. Undefined if the spec names neither a network nor folders. */
export function confined(subject: ConfinedSubject): Finding | undefined {
  const { sandbox, storage } = subject.spec
  if (sandbox?.network === undefined && (storage.folders ?? []).length === 0) return undefined
  const ignored = [...unenforced(subject), ...overruledNetwork(subject), ...overruledFolders(subject)]
  if (ignored.length === 0) return ENFORCED
  const remedy =
    unenforced(subject).length > 0
      ? 'Set sandbox.enforce in the chart, or spec.sandbox.enforce'
      : 'See docs/confinement.md'
  return finding('Confined', 'FieldsIgnored', { detail: ignored.join('; '), remedy })
}

/** Like `confined`, but a stored condition is reset after its fields were removed. */
export function confinedCondition(
  subject: ConfinedSubject,
  stored: readonly { type: string }[] | undefined,
): Finding | undefined {
  return confined(subject) ?? (stored?.some(({ type }) => type === 'Confined') ? ENFORCED : undefined)
}

function unenforced({ spec, config }: ConfinedSubject): string[] {
  if (isEnforced(spec, config)) return []
  const { network = 'host' } = spec.sandbox ?? {}
  const fields = [
    ...(network === 'host' || network === networkOf(spec, config) ? [] : ['spec.sandbox.network']),
    ...(namedPaths(spec).length === 0 ? [] : ['spec.storage.folders']),
  ]
  if (fields.length === 0) return []
  const verb = fields.length === 1 ? 'is' : 'are'
  return [`${fields.join(' and ')} ${verb} ignored`]
}

function overruledNetwork({ spec, config }: ConfinedSubject): string[] {
  const network = spec.sandbox?.network
  if (network === 'host' && config.networkPolicy)
    return [
      "spec.sandbox.network is ignored, because the chart's networkPolicy.rooms closes private networks to every game",
    ]
  if (network === 'none' && isEnforced(spec, config) && networkOf(spec, config) !== 'none')
    return ['spec.sandbox.network is ignored, because a room with spec.relayURL needs the internet']
  return []
}

function overruledFolders({ spec, config, pod }: ConfinedSubject): string[] {
  const { folders = [], library } = spec.storage
  const sentences: string[] = []
  const outside = folders.find(({ path }) => !isOnVolume(spec, path))
  if (outside !== undefined)
    sentences.push(
      `spec.storage.folders is ignored for ${outside.path}, which is not on a games volume at ${volumeRoot(spec)}`,
    )
  const digest = foldersDigest(spec, config)
  if (digest === undefined) return sentences
  if (library.readOnly === namedPaths(spec).some(({ readOnly }) => !readOnly))
    sentences.push(
      `readOnly of spec.storage.folders is ignored, because spec.storage.library.readOnly is ${library.readOnly}`,
    )
  if (pod !== undefined && pod.metadata.annotations?.[FOLDERS_ANNOTATION] !== digest)
    sentences.push('spec.storage.folders is ignored until the next runner starts')
  return sentences
}
