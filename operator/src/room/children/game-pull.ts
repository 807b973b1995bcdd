// SPDX-License-Identifier: Apache-2.0
// Renders the init containers that pull a game's image once for each pod (ADR 63). The image volume cannot do that: before
// Kubernetes 1.37, its policy `Always` would ask the registry at every sync, for as long as the game runs. Pure.

import type { Room } from '../../api/room.ts'
import { PULL_CONTAINER, PULL_PROGRAM_CONTAINER } from '../state/observed.ts'

const MOUNT = { name: 'pull-program', mountPath: '/.nestri-pull' }

export interface GamePull {
  /** What each init container has instead of the runner's. Neither runs anything of the game, or sees a room's volume. */
  init: object[]
  volumes: object[]
}

/**
 * Empty unless the game is an image. The containers must come before all that mount the image: the registry then has
 * checked the pod's credentials, also for an image that the node has, and the node knows the tag's present build.
 */
export function gamePull({ spec }: Room): GamePull {
  const { image } = spec.storage.library
  if (image === undefined) return { init: [], volumes: [] }
  // These replace what an image may say: it must get neither a card nor its own locale files loaded.
  const env = Object.entries({ LC_ALL: 'C', NVIDIA_VISIBLE_DEVICES: 'void' }).map(([name, value]) => ({ name, value }))
  return {
    init: [
      // The game's image has no system, so it borrows a program that needs none. Debian links this one statically.
      {
        name: PULL_PROGRAM_CONTAINER,
        command: ['/bin/cp', '/sbin/ldconfig', MOUNT.mountPath],
        env,
        volumeMounts: [MOUNT],
      },
      {
        name: PULL_CONTAINER,
        image,
        imagePullPolicy: 'Always',
        command: [`${MOUNT.mountPath}/ldconfig`, '--version'],
        workingDir: '/',
        env,
        volumeMounts: [{ ...MOUNT, readOnly: true }],
      },
    ],
    // A node's disk and its image volumes may be mounted noexec.
    volumes: [{ name: MOUNT.name, emptyDir: { medium: 'Memory', sizeLimit: '8Mi' } }],
  }
}
