// SPDX-License-Identifier: Apache-2.0
// The rating and text that a tester can leave after a session.

import { RESULT_LIMITS } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useId, useState } from 'preact/hooks'
import { Button, Form, TextArea, Toggle } from '../parts/controls.tsx'
import { problemText } from './texts.ts'
import { sendInCrowd, type Visitor } from './use-test.ts'

const RATINGS = [1, 2, 3, 4, 5]

export function Feedback({
  visitor,
  session,
  isRated,
}: {
  visitor: Visitor
  session: string
  isRated: boolean
}): VNode {
  const [rating, setRating] = useState<number>()
  const [text, setText] = useState('')
  const [isSent, setSent] = useState(isRated)
  const [note, setNote] = useState('')
  const id = useId()
  const submit = (): void => {
    const feedback = text.trim()
    if (rating === undefined && feedback === '') return setNote('Choose a rating or write something first.')
    const body = { ...visitor, session, feedback, ...(rating !== undefined && { rating }) }
    sendInCrowd('rate-test', body, () => setNote('The server is busy. This page keeps trying.')).then(
      () => setSent(true),
      (error: unknown) => setNote(`Your feedback was not sent. ${problemText(error as Error)}`),
    )
  }
  if (isSent) return <p role="status">Thank you. The host has your feedback.</p>
  return (
    <div class="feedback">
      <Form onSubmit={submit}>
        <div class="field" role="group" aria-labelledby={id}>
          <span id={id}>How was it, from 1 (bad) to 5 (great)?</span>
          <div class="rating">
            {RATINGS.map((one) => (
              <Toggle
                key={one}
                label={String(one)}
                value={one === rating}
                onChange={(isOn) => setRating(isOn ? one : undefined)}
              />
            ))}
          </div>
        </div>
        <TextArea
          label="Your feedback for the host"
          maxLength={RESULT_LIMITS.feedbackChars}
          value={text}
          onChange={setText}
        />
        <p class="callout" role="alert">
          {note || null}
        </p>
        <Button>Send feedback</Button>
      </Form>
    </div>
  )
}
