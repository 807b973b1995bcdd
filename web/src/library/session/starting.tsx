// SPDX-License-Identifier: Apache-2.0
// What a player sees from Play until the game is there: the place in the queue, and the steps of the start.

import { STEPS, stepText, waitText } from '@nestri/protocol/library'
import type { SessionView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { findGame } from '../data/play.ts'
import { Button } from '../parts/controls.tsx'
import { Gate } from '../parts/page.tsx'

interface StartingProps {
  session: SessionView
  nowMs: number
  onCancel: () => void
  cancelText?: string
}

export function Starting({ session, nowMs, onCancel, cancelText = 'Cancel' }: StartingProps): VNode {
  const { step, title, game } = session
  return (
    <Gate title={title} art={findGame(game)}>
      <div class="progress" aria-hidden="true">
        {STEPS.slice(0, -1).map((one, i) => (
          <span key={one} data-state={one === step ? 'now' : i < STEPS.indexOf(step) ? 'done' : 'later'} />
        ))}
      </div>
      <div role="status">
        <h2>{stepText(session)}</h2>
        <p>{waitText(session, nowMs)}</p>
      </div>
      {step === 'queue' && <p>Keep this page open. Your game starts by itself.</p>}
      <Button onClick={onCancel}>{step === 'queue' ? 'Leave the queue' : cancelText}</Button>
    </Gate>
  )
}
