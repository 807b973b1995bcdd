// SPDX-License-Identifier: Apache-2.0
// The ways into a game: Play, as a gamepad, and by asking a friend.

import type { CommandBody, GameView, SessionView } from '@nestri/protocol/library'
import { videoRequest } from '../../shared/video-choice.ts'
import { deviceTraits } from './device.ts'
import { act } from './portal.ts'
import { playerScreen } from './screen.ts'
import { go, pageHistory, query, store } from './store.ts'

/** The answer to `play` may arrive before the state that has the session. */
export const pending: { game?: GameView } = {}

/** Whose session this page has asked to join. */
let askedOwner: string | undefined

type How = Pick<CommandBody<'play'>, 'replace' | 'restart' | 'fresh' | 'keepGroup'>

/** `withPhones` shows the QR code for phones as soon as the game is there. */
export function play(game: GameView, { withPhones, ...how }: How & { withPhones?: boolean } = {}): void {
  const { session, me } = store.state ?? {}
  const address = withPhones ? '?play=phones' : '?play'
  if (session?.game === game.id) return go(address)
  const staysGamepad = how.keepGroup && session?.visitors.some(({ phone }) => phone?.ownDevice === me?.device)
  if (staysGamepad) return act('play', { game: game.id, ...how }, becomeGamepad)
  start(game.id, how, () => {
    pending.game = game
    go(address)
  })
}

/** Starts the same game again, with its group and a codec that all of them decode. */
export function restart({ id, game }: SessionView): void {
  start(game, { restart: id, keepGroup: true })
}

/** Makes this device a gamepad of its person's session, which stays on its screen. */
export function becomeGamepad(): void {
  act('use-as-gamepad', {}, ({ secret }) => go(gamepadAddress(secret)))
}

/** The secret is in the address, so that a reload needs no storage. */
export function gamepadAddress(secret: string): string {
  return `?gamepad#guest=${secret}`
}

export function askToPlay(owner: string): void {
  act('ask', { owner }, () => (askedOwner = owner))
}

/** Joins once the request of this page is accepted, unless the page shows a game. */
export function joinIfAccepted(): void {
  const friend = store.state?.friends.find(({ handle }) => handle === askedOwner)
  if (friend?.access !== 'player') return
  askedOwner = undefined
  if (pageHistory.address.hash === '' && query('play') === null && query('watch') === null)
    go(`?watch=${friend.handle}`)
}

function start(game: string, how: How, then?: () => void): void {
  const [video, screen] = [videoRequest(), playerScreen()]
  void deviceTraits().then((traits) => act('play', { game, ...how, ...traits, video, ...(screen && { screen }) }, then))
}

export function findGame(id: string | null | undefined): GameView | undefined {
  return store.games?.find((game) => game.id === id)
}
