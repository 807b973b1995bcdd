// SPDX-License-Identifier: Apache-2.0
// Play while another game runs. The owner confirms its end, and whether the group comes along.

import type { GameView, SessionView, VisitorView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { playersText } from '../../shared/text.ts'
import { groupOf, nameOf } from '../data/group.ts'
import { findGame, play } from '../data/play.ts'
import { readGame } from '../data/portal.ts'
import { Button } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'

export const LOSES_PLACE = ' People are waiting, so you also lose your place and go to the end of the queue.'

/** Whether the emulator keeps a state when the game ends, from which the next Play continues. */
export function continues(game: GameView | undefined): boolean {
  return game?.isEmulated === true && game.home === 'person'
}

/** What the end of a session means for the progress in its game. */
export function progressText(session: SessionView | undefined): string {
  return continues(findGame(session?.game))
    ? 'Next time, it continues where you are now.'
    : 'Progress that the game does not save on quitting is lost.'
}

/** `onPlay` is told whether the QR code for phones was asked for. */
export function StartButtons({
  text,
  first,
  onPlay,
}: {
  text: string
  first: boolean
  onPlay: (withPhones: boolean) => void
}): VNode {
  return (
    <>
      <Button first={first} kind="primary large" onClick={() => onPlay(false)}>
        {text}
      </Button>
      <Button kind="large" onClick={() => onPlay(true)}>
        Play with phones
      </Button>
    </>
  )
}

export function ChangeGameButtons({ session, game }: { session: SessionView; game: GameView }): VNode {
  const [asked, setAsked] = useState<{ withPhones: boolean }>()
  const close = (): void => setAsked(undefined)
  const group = groupOf(session, session.excluded)
  const change = (keepGroup: boolean): void => {
    close()
    play(game, { ...asked, replace: true, keepGroup })
  }
  return (
    <>
      <StartButtons first text="Play" onPlay={(withPhones) => setAsked({ withPhones })} />
      {asked && (
        <Dialog title={`End ${session.title}?`} onClose={close}>
          <p>
            You can play one game at a time. {progressText(session)}
            {session.isWanted && LOSES_PLACE}
          </p>
          {group.length > 0 && <WhoFollows group={group} game={game} />}
          <div class="actions">
            <Button first onClick={close}>
              Cancel
            </Button>
            {group.length > 0 && (
              <Button kind="primary" onClick={() => change(true)}>
                Play together
              </Button>
            )}
            <Button {...(group.length === 0 && { kind: 'danger' })} onClick={() => change(false)}>
              {group.length > 0 ? 'Play alone' : 'Play'}
            </Button>
          </div>
        </Dialog>
      )}
    </>
  )
}

function WhoFollows({ group, game }: { group: VisitorView[]; game: GameView }): VNode {
  const { value: details } = useAnswer(async () => await readGame(game.id), game.id)
  const following = group.filter(
    ({ name, phone }) => !details?.isUnsandboxed || (name ?? phone?.ownDevice) !== undefined,
  )
  return (
    <>
      {following.length > 0 && (
        <p>
          <bdi>{new Intl.ListFormat('en').format(following.map(nameOf))}</bdi> can come along, and would use your saved
          games and logins. This game is for {playersText(game.seats)}.
          {following.some(({ phone }) => phone === undefined) && ' Whoever may not play it waits for the next game.'}
        </p>
      )}
      {following.length < group.length && (
        <p class="callout">Guests wait for the next game, because this one does not run in the sandbox.</p>
      )}
    </>
  )
}
