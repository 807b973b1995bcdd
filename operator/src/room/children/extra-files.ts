// SPDX-License-Identifier: Apache-2.0
// Renders `storage.files`: keys of ConfigMaps and Secrets as read-only files of a runner pod. Pure.

import type { Room } from '../../api/room.ts'

const FOLDER = '/etc/game'
const VOLUME = 'game-files'

/** The pod's volume and its mount. Both lists are empty if the room names no file. */
export function extraFiles({ spec }: Room): { volumes: object[]; mounts: object[] } {
  const sources = (spec.storage.files ?? []).map(({ name: path, secretKeyRef, configMapKeyRef }) => {
    const { name, key } = secretKeyRef ?? configMapKeyRef ?? {}
    return { [secretKeyRef === undefined ? 'configMap' : 'secret']: { name, items: [{ key, path }] } }
  })
  if (sources.length === 0) return { volumes: [], mounts: [] }
  return {
    // The files belong to root and to the pod's fsGroup.
    volumes: [{ name: VOLUME, projected: { sources, defaultMode: 0o440 } }],
    mounts: [{ name: VOLUME, mountPath: FOLDER, readOnly: true }],
  }
}
