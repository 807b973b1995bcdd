// SPDX-License-Identifier: Apache-2.0
// The QR code that makes phones the gamepads of one's own session, and the phones that have joined.

import type { CommandResult, SessionView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { playersText } from '../../shared/text.ts'
import { phonesOf } from '../data/group.ts'
import { isLoopback, nearbyBase } from '../data/link-base.ts'
import { findGame } from '../data/play.ts'
import { act, readGame, send } from '../data/portal.ts'
import { store } from '../data/store.ts'
import { QrCode } from '../parts/art.tsx'
import { Button, Switch } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'
import { VisitorRows } from './visitor-rows.tsx'

/** The portal keeps only a hash, and a new code would fail a phone that is still opening the last one. */
let lastCode: CommandResult<'phone-code'> | undefined

interface PhonesProps {
  session: SessionView
  /** The default of the switch. */
  isPlayedHere: boolean
  onClose: () => void
}

export function PhonesDialog({ session, isPlayedHere, onClose }: PhonesProps): VNode {
  const { link, problem } = usePhoneLink(session)
  const { value: details } = useAnswer(async () => await readGame(session.game), session.game)
  const choice = session.screen?.device === store.state?.me.device ? session.screen : undefined
  const choose = (playsHere: boolean): void => act('set-screen', { isOnly: !playsHere })
  useEffect(() => {
    if (choice === undefined) choose(isPlayedHere)
  }, [])
  return (
    <Dialog look="wide" title="Phones as gamepads" onClose={onClose}>
      <div class="phones">
        <div class="phones-code">{link === undefined ? <p>{problem}</p> : <QrCode link={link} />}</div>
        <div class="stack">
          {link !== undefined && isLoopback(link) ? (
            <p class="callout">
              No phone can reach this address, because it works only on this machine. Open the library at its address in
              the network, or start it with --lan.
            </p>
          ) : (
            <p>
              Scan this with a phone's camera to play, with your saved games and logins. This game is for{' '}
              {playersText(findGame(session.game)?.seats ?? 1)}.
            </p>
          )}
          {details?.isUnsandboxed && (
            <p class="callout">This game does not run in the sandbox. Let only people scan whom the host trusts.</p>
          )}
          <Switch
            label="Somebody also plays on this screen"
            value={choice === undefined ? isPlayedHere : !choice.isOnly}
            onChange={choose}
          />
          <Button first kind="primary" onClick={onClose}>
            Back to the game
          </Button>
          <VisitorRows visitors={phonesOf(session)} />
        </div>
      </div>
    </Dialog>
  )
}

/** Gets a new code whenever the portal withdraws one. */
function usePhoneLink({ phoneCode }: SessionView): { link: string | undefined; problem: string | undefined } {
  const [withdrawals, setWithdrawals] = useState(0)
  const hasCode = phoneCode !== undefined
  useEffect(() => (hasCode ? () => setWithdrawals((count) => count + 1) : undefined), [hasCode])
  const { value, problem } = useAnswer(async () => {
    if (lastCode === undefined || lastCode.id !== phoneCode) lastCode = await send('phone-code', {})
    return lastCode
  }, withdrawals)
  const base = nearbyBase(location.href, store.state?.url)
  return { link: hasCode && value?.id === phoneCode ? `${base}/?scan#guest=${value.code}` : undefined, problem }
}
