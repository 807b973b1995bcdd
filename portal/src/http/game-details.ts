// SPDX-License-Identifier: Apache-2.0
// `GET /portal/game?id=ID`, and the check of who may read about a game.

import { formatSize, NestriError } from '@nestri/protocol'
import { appSizeToChoose, DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import type { GameDetails } from '@nestri/protocol/library'
import type { Game } from '../backend.ts'
import { isHost } from '../core/devices.ts'
import { editOf, isSandboxed } from '../core/games.ts'
import { maySee } from '../core/people.ts'
import { currentCaller } from './context.ts'
import type { Context } from './context.ts'

/** @throws {NestriError} ERR_NO_GAME, unless the caller is a host or may play it */
export function readableGame(context: Context, id: string): Game {
  const { library } = context
  const caller = currentCaller(context)
  const game = library.facts().games.get(id)
  const isForHost = isHost(caller) && game?.onlyFor === undefined
  if (game === undefined || !(isForHost || maySee(library.state.accounts, caller.person, game)))
    throw new NestriError('ERR_NO_GAME')
  return game
}

/** @throws {NestriError} ERR_NO_GAME */
export function gameDetails(context: Context, id: string): GameDetails {
  const game = readableGame(context, id)
  const { description = '', source } = game
  const details = {
    description,
    ...appSizeOf(context, game),
    ...(!isSandboxed(game) && { isUnsandboxed: true as const }),
  }
  if (!isHost(currentCaller(context))) return details
  const { title, seats, needsKeyboard = false } = context.backend.games().find((one) => one.id === id) ?? game
  const { game: _, cover, ...edit } = editOf(context.library.state.accounts, id)
  const own = { title, seats, needsKeyboard }
  const program = context.backend.programs?.get(id)
  return {
    ...details,
    ...(program && { program }),
    host: { isFound: source !== undefined, own, edit, hasUploadedCover: cover !== undefined },
  }
}

function appSizeOf({ library, settings }: Context, game: Game): Pick<GameDetails, 'appSize'> {
  const maxSize = game.source === undefined ? game.maxSize : (library.state.accounts.video ?? DEFAULT_VIDEO_RULES).most
  return maxSize === undefined || settings.gatewaySecret === '' ? {} : { appSize: formatSize(appSizeToChoose(maxSize)) }
}
