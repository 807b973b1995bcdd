// SPDX-License-Identifier: Apache-2.0
// Renders what a runner pod has of the games volume: mounts, the mirror in which its game saves, and the init container
// that both need. Pure.

import { posix } from 'node:path'
import { mirrorEnv, mirrorPath, ORIGINALS_FOLDER } from '@nestri/homes'
import type { MirrorSettings } from '@nestri/homes'
import { GAME_LABEL, IDENTITY_ANNOTATION } from '../../api/game.ts'
import type { Room } from '../../api/room.ts'
import { isOnVolume, mirroredFolder, visiblePaths, volumeRoot, volumeSource } from '../state/game-files.ts'
import { PREPARE_CONTAINER } from '../state/observed.ts'
import { PREPARE_SCRIPT, REFUSE_LINKS, REFUSE_NOEXEC } from './prepare-script.ts'

const DEFAULT_MIRROR_MIB = 256
/** Apart from the games volume, which a room may mount inside its home or around it. */
const INIT_HOME = '/.nestri-home'

interface Mount {
  name: string
  mountPath: string
  subPath?: string
  readOnly?: boolean
}

export interface GamesVolume {
  mounts: Mount[]
  env: Record<string, string>
  /** What the init container has instead of the runner's. Undefined if the pod needs none. */
  prepare:
    | { name: string; command: string[]; env: { name: string; value: string }[]; volumeMounts: Mount[] }
    | undefined
}

/** The kubelet replaces $(NAME) in commands and variables, and makes one of two dollar signs. */
export function literal(text: string): string {
  return text.replaceAll('$', '$$$$')
}

/** The pod's volume `library`, if the room has a games volume or an image of its game. */
export function libraryVolumes({ spec }: Room): object[] {
  const { image, existingClaim, readOnly } = spec.storage.library
  // The containers of game-pull.ts follow a tag that has moved, and have the registry check this pod's credentials.
  if (image !== undefined) return [{ name: 'library', image: { reference: image, pullPolicy: 'IfNotPresent' } }]
  return existingClaim === ''
    ? []
    : [{ name: 'library', persistentVolumeClaim: { claimName: existingClaim, readOnly } }]
}

/** The pod's parts for `storage.library`, which refer to its volumes `library` and `home`. */
export function gamesVolume({ room }: { room: Room }): GamesVolume {
  const { spec, metadata } = room
  const visible = visiblePaths(spec)
  const mounts = visible.map(({ path, readOnly }): Mount => {
    const subPath = posix.relative(volumeRoot(spec), path)
    return { name: 'library', mountPath: path, ...(subPath !== '' && { subPath }), readOnly }
  })
  const required = mounts.filter(({ subPath }) => subPath !== undefined).map(({ mountPath }) => mountPath)
  const folder = mirroredFolder(spec, visible)
  if (folder === undefined)
    return {
      mounts,
      env: {},
      prepare: required.length > 0 || runsFromImage(spec) ? prepare(room, required) : undefined,
    }
  const mirror = {
    game: metadata.labels?.[GAME_LABEL] || metadata.name,
    folder,
    copyBytes: (spec.storage.library.mirrorMiB ?? DEFAULT_MIRROR_MIB) * 2 ** 20,
    // Rooms of other flavors may rely on the fixed size of earlier releases.
    ...(spec.flavor === 'windows' && spec.storage.library.mirrorMiB === undefined && { isAutomatic: true }),
  }
  return {
    mounts: [
      ...mounts.filter(({ mountPath }) => mountPath !== folder),
      { name: 'home', mountPath: folder, subPath: mirrorPath(mirror) },
      ...mounts.map(asOriginal),
    ],
    env: mirrorEnv(mirror),
    prepare: prepare(room, [...new Set([...required, folder])], mirror),
  }
}

/** Whether the game's code comes from an image. An emulator only reads its ROM there. */
function runsFromImage(spec: Room['spec']): boolean {
  const { launchCommand, workingDirectory } = spec.runner
  const isOwn = (word: string): boolean =>
    word.includes('/') && isOnVolume(spec, posix.resolve('/', workingDirectory, word))
  const [first = ''] = launchCommand
  const mayStart = spec.flavor === 'windows' || ['sh', 'env'].includes(first) ? launchCommand : [first]
  return spec.storage.library.image !== undefined && mayStart.some(isOwn)
}

function asOriginal(mount: Mount): Mount {
  return { ...mount, mountPath: ORIGINALS_FOLDER + mount.mountPath }
}

/** It sees the whole volume, so it gets none of the game's variables and runs nothing from the home. */
function prepare(
  { spec, metadata }: Room,
  required: readonly string[],
  mirror?: MirrorSettings,
): GamesVolume['prepare'] {
  const whole = { name: 'library', mountPath: volumeRoot(spec), readOnly: true }
  const env = {
    CLAIM: volumeSource(spec),
    MIRROR: mirror === undefined ? '' : mirrorPath(mirror),
    ...(mirror && { FOLDER: mirror.folder, VOLUME_HOME: INIT_HOME }),
    ...(runsFromImage(spec) && { IMAGE_ROOT: whole.mountPath, COPY_KIB: String((mirror?.copyBytes ?? 0) / 1_024) }),
  }
  const isPcGame = metadata.annotations?.[IDENTITY_ANNOTATION] !== undefined
  const script = (isPcGame ? REFUSE_LINKS : '') + (runsFromImage(spec) ? REFUSE_NOEXEC : '') + PREPARE_SCRIPT
  return {
    name: PREPARE_CONTAINER,
    command: ['/bin/sh', '-c', script, 'sh', ...required].map(literal),
    env: Object.entries(env).map(([name, value]) => ({ name, value: literal(value) })),
    volumeMounts: mirror === undefined ? [whole] : [whole, { name: 'home', mountPath: INIT_HOME }],
  }
}
