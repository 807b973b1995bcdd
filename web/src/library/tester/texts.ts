// SPDX-License-Identifier: Apache-2.0
// What a tester is told. They have no library and keep no saves, so no text mentions either. Pure.

import { countdownText, endingText, minutesText } from '@nestri/protocol/library'
import type { Ending, SessionView, TestEnd, TestView } from '@nestri/protocol/library'
import { sentence } from '../../shared/text.ts'

/** `gone`: the link had already ended when the page opened, so it is not known how. */
export type LinkEnd = 'expired' | 'revoked' | 'gone'

export const AWAY = { title: 'The server does not answer', text: 'This page keeps trying.' } as const

const END_TEXTS: Readonly<Record<TestEnd | LinkEnd, string>> = {
  left: 'You ended the game.',
  quit: 'The game has quit.',
  crashed: 'The game crashed. The host gets a report.',
  'not-started': 'The game could not be started. The host gets a report.',
  time: 'Your minutes are used up.',
  expired: 'It has expired. Ask whoever sent it for a new one.',
  revoked: 'It was revoked. Ask whoever sent it for a new one.',
  gone: 'It has expired or was revoked. Ask whoever sent it for a new one.',
  host: 'The host ended the game.',
  closed: 'The game ended because the host closed the server.',
  unavailable: 'The game ended because it was no longer available.',
  idle: 'The game ended because you were away.',
  untouched: 'The game ended because nobody was playing.',
  unreachable:
    'The game ended because no video reached this browser. That time did not count. If a firewall or VPN blocks it, try another network.',
  interrupted: 'The game ended because the server stopped.',
}
/** While Play is refused after one of these, the refusal already says the same. */
const SAID_BY_REFUSAL: readonly TestEnd[] = ['time', 'closed', 'unavailable']

/** How the link or the last session has ended. Empty if there is nothing to add to `refusal`. */
export function endText(view: Pick<TestView, 'last' | 'refusal'> | undefined, linkEnd?: LinkEnd): string {
  if (linkEnd !== undefined) return END_TEXTS[linkEnd]
  if (view?.last === undefined) return ''
  return view.refusal !== undefined && SAID_BY_REFUSAL.includes(view.last.end) ? '' : END_TEXTS[view.last.end]
}

export function termsText({ minutesLeft, needsKeyboard }: TestView): string {
  const keyboard = needsKeyboard ? ' This game needs a keyboard.' : ''
  return `You can play for ${minutesText(minutesLeft)}. Saved games are not kept.${keyboard}`
}

/** What the host learns of a session. A portal of 0.4.0 sends no `collects`. */
export function recordText({ collects = [] }: Partial<TestView>): string {
  const files = collects.length === 0 ? '' : ` They also get these files of the game: ${collects.join(', ')}.`
  return `The host gets your playing time, the quality of your connection, and the game's output if it crashes.${files}`
}

/** Replaces the words of a start that are meant for members. */
export function forTester(session: SessionView): SessionView {
  const isForMembers = (text = ''): boolean => /\b(library|saved|saving)\b/.test(text)
  const { step, heading, detail } = session
  const isReplaced = heading === undefined ? step === 'volume' : isForMembers(heading)
  return {
    ...session,
    ...(isReplaced && { heading: 'Preparing the game' }),
    ...(isForMembers(detail) && { detail: '' }),
  }
}

/** The warning of an end that the tester's minutes do not announce. */
export function endingNote(ending: Ending | undefined, nowMs: number): { title: string; text: string } | undefined {
  if (ending?.closedMessage === undefined) return ending?.reason === 'untouched' ? endingText(ending, nowMs) : undefined
  return { title: `The host ends the game within ${countdownText(ending.atUnixMs, nowMs)}`, text: ending.closedMessage }
}

/** Only during the fifth minute before the end and during the last, so that a short session is not told of five. */
export function timeNote({ endsUnixMs = Infinity, isAbsent }: SessionView, nowMs: number): string | undefined {
  const minutes = Math.ceil((endsUnixMs - nowMs) / 60_000)
  return !isAbsent && (minutes === 1 || minutes === 5) ? `Less than ${minutesText(minutes)} left.` : undefined
}

/** Why a command failed. The catalogue's words for a portal that is away or cannot write are meant for members. */
export function problemText({ code = '', message }: Error & { code?: string }): string {
  if (code === 'ERR_NO_SESSION') return 'It is too late for that.'
  return /^ERR_(TEST_|TOO_OFTEN|MESSAGE_)/.test(code)
    ? sentence(message)
    : 'The server cannot take this now. Try again in a moment.'
}
