// SPDX-License-Identifier: Apache-2.0
// Play while another game runs. The owner confirms its end, and whether the group comes along.

import type { GameView, SessionView, VisitorView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { counted } from '../../shared/text.ts'
import { groupOf, nameOf } from '../data/group.ts'
import { play } from '../data/play.ts'
import { readGame } from '../data/portal.ts'
import { Button } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'

export const LOSES_PLACE = ' People are waiting, so you also lose your place and go to the end of the line.'

export function ChangeGameButton({ session, game }: { session: SessionView; game: GameView }): VNode {
  const [isOpen, setOpen] = useState(false)
  const group = groupOf(session)
  const change = (keepGroup: boolean): void => {
    setOpen(false)
    play(game, { replace: true, keepGroup })
  }
  return (
    <>
      <Button first kind="primary large" onClick={() => setOpen(true)}>
        Play
      </Button>
      {isOpen && (
        <Dialog title={`End ${session.title}?`} onClose={() => setOpen(false)}>
          <p>
            You can play one game at a time. Progress that the game does not save on quitting is lost.
            {session.isWanted && LOSES_PLACE}
          </p>
          {group.length > 0 && <WhoFollows group={group} game={game} />}
          <div class="actions">
            <Button first onClick={() => setOpen(false)}>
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
  const following = group.filter(({ phone }) => !details?.isUnsandboxed || phone === undefined || 'ownDevice' in phone)
  return (
    <>
      {following.length > 0 && (
        <p>
          <bdi>{new Intl.ListFormat('en').format(following.map(nameOf))}</bdi> can come along, and would use your saved
          games and logins. This game has {counted(game.seats, 'seat')}.
          {following.some(({ phone }) => phone === undefined) && ' A friend needs it in their own library.'}
        </p>
      )}
      {following.length < group.length && (
        <p class="callout">Guests' phones stay behind, because this game does not run in the sandbox.</p>
      )}
    </>
  )
}
