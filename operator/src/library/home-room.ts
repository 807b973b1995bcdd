// SPDX-License-Identifier: Apache-2.0
// How a library would use a home, and so which volume it gets. Pure.

import { NESTRI_GAME_DEFAULT_SPEC, NESTRI_ROOM_API_VERSION } from '@nestri/protocol'
import { sessionSpec } from '@nestri/room'
import { LIBRARY_LABEL } from '../api/game.ts'
import type { Game } from '../api/game.ts'
import type { Relay } from '../api/relay.ts'
import type { Room } from '../api/room.ts'

/** What of a NestriRelay concerns its homes. */
export type Library = Pick<Relay, 'metadata'> & { spec: Pick<Relay['spec'], 'portal'> }

/** A game's spec with the library's storage class for homes, unless it names its own. */
export function withHomeClass(spec: Game['spec'], library: Library): Game['spec'] {
  const storageClassName = library.spec.portal?.homeStorageClassName
  return storageClassName === undefined ? spec : { ...spec, home: { storageClassName, ...spec.home } }
}

/** A session of `game`, or of any game, in this home. It is never created. */
export function homeRoom(library: Library, home: string, game: Game | undefined): Room {
  const { namespace = '', name } = library.metadata
  const spec = game?.spec ?? { ...NESTRI_GAME_DEFAULT_SPEC, title: '', room: {} }
  return {
    apiVersion: NESTRI_ROOM_API_VERSION,
    kind: 'NestriRoom',
    metadata: { namespace, name: home, labels: { [LIBRARY_LABEL]: name } },
    spec: sessionSpec(withHomeClass(spec, library), { home, seconds: 0 }),
  }
}
