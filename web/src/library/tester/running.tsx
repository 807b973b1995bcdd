// SPDX-License-Identifier: Apache-2.0
// A tester's session, from the queue to the game.

import { NestriError } from '@nestri/protocol'
import { isJoinable } from '@nestri/protocol/library'
import type { Pass, SessionView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { deviceTraits } from '../data/device.ts'
import { send } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Button } from '../parts/controls.tsx'
import { useNowMs } from '../parts/hooks.ts'
import { Gate } from '../parts/page.tsx'
import { Starting } from '../session/starting.tsx'
import { Stream } from '../session/stream.tsx'
import { hasVideo, type Second } from './lag-sample.ts'
import { AWAY, endingNote, forTester, timeNote } from './texts.ts'
import type { Visitor } from './use-test.ts'

interface RunningProps {
  session: SessionView
  visitor: Visitor
  isAway: boolean
  /** Gets the latest statistics. */
  measured: { current: Second | undefined }
  onVideo: () => void
  onEnd: () => void
}

export function Running({ session, visitor, isAway, measured, onVideo, onEnd }: RunningProps): VNode {
  const nowMs = useNowMs()
  const [hasShown, setShown] = useState(false)
  // The step goes back when the room ends, which must not look like another start.
  const hasBegun = useRef(false)
  hasBegun.current ||= hasShown || session.step === 'ready'
  // A game goes on without the portal, and then nothing has to be said.
  const isCutOff = isAway && !hasVideo(measured.current, performance.now())
  const [warning, note] = [timeNote(session, nowMs), endingNote(session.ending, nowMs)]
  useEffect(() => {
    if (warning !== undefined) notify(warning)
  }, [warning])
  useEffect(() => (hasShown ? onVideo() : undefined), [hasShown])
  return (
    <>
      {(hasBegun.current || isJoinable(session)) && (
        <Stream
          isTester
          getPass={async () => await passOf(visitor)}
          questions={note ? [{ ...note, answers: [] }] : []}
          extras={() => ({ subtitle: 'Saved games are not kept', quit: <Quit onEnd={onEnd} /> })}
          isCovered={isCutOff || !hasBegun.current}
          onVideo={() => setShown(true)}
          onSample={(sample) => (measured.current = sample)}
          onLeave={onEnd}
        />
      )}
      {isCutOff && <Away />}
      {!isCutOff && !hasBegun.current && (
        <Starting session={forTester(session)} nowMs={nowMs} cancelText="End the game" onCancel={onEnd} />
      )}
    </>
  )
}

/** Any refusal counts as passing, because the polls say when the session or the link has ended. */
async function passOf(visitor: Visitor): Promise<Pass> {
  return await send('test-pass', { ...visitor, ...(await deviceTraits()) }).catch(() => {
    throw new NestriError('ERR_PORTAL_AWAY')
  })
}

function Quit({ onEnd }: { onEnd: () => void }): VNode {
  return (
    <>
      <p>This ends the game, also if it is open in another tab.</p>
      <Button kind="danger" onClick={onEnd}>
        End the game
      </Button>
    </>
  )
}

export function Away(): VNode {
  return (
    <Gate title={AWAY.title}>
      <p role="status">{AWAY.text}</p>
    </Gate>
  )
}
