// SPDX-License-Identifier: Apache-2.0
// The requests to play along that wait for this person's answer. Every screen shows them.

import type { VisitorView } from '@nestri/protocol/library'
import type { Question } from '../../room/visit.ts'
import { nameOf } from './group.ts'
import { act } from './portal.ts'
import { store } from './store.ts'

export function openRequests(): Question[] {
  const { visitors = [], excluded = [] } = store.state?.session ?? {}
  return [...visitors, ...excluded].filter(({ asks }) => asks).map(requestOf)
}

/** A friend's or guest's request to play along. */
export function requestOf(visitor: VisitorView): Question {
  const { id } = visitor
  return {
    title: `${nameOf(visitor)} asks to play along`,
    text: 'They would use your saved games and logins.',
    answers: [
      { label: 'Let them play', onChoose: () => act('answer', { id, yes: true }) },
      { label: 'Not now', onChoose: () => act('answer', { id, yes: false }) },
    ],
  }
}
