// SPDX-License-Identifier: Apache-2.0
// What the page and the window of `nestri view` say about a session. Pure.

import type { Departure, Ending, EndReason } from './guests.ts'
import type { SessionView, Step } from './session-views.ts'
import type { LibraryState } from './views.ts'

const STEP_TEXTS: Readonly<Record<Step, string>> = {
  queue: 'Waiting for a free place',
  node: 'Finding a machine',
  volume: 'Opening your saved games',
  image: "Loading the game's image",
  game: 'Starting the game',
  ready: 'Playing',
}

const END_TEXTS: Readonly<Record<EndReason, string>> = {
  left: 'has ended.',
  quit: 'has quit.',
  idle: 'ended because you were away.',
  untouched: 'ended because nobody was playing.',
  time: 'ended because your time is up.',
  host: 'was ended by the host.',
  removed: 'is no longer in your library.',
  failed: "has stopped. The host's page has the details.",
}

/** For a visitor. `offline`: their page has found the visit over after an outage, and the portal knows no reason. */
export const DEPARTURE_TEXTS: Readonly<Record<Departure | 'offline', string>> = {
  declined: 'Your friend said not now.',
  dismissed: 'Your friend has removed you from the session.',
  'left-behind': 'Your friend has started another game without you.',
  left: 'Your friend has ended the session.',
  quit: 'The game has quit.',
  idle: 'Your friend was away for too long.',
  untouched: 'The session ended because nobody was playing.',
  time: "The session ended because your friend's time is up.",
  host: 'The host has ended the session.',
  removed: "The game is no longer in your friend's library.",
  failed: 'The game has stopped because of an error.',
  offline: 'Your visit ended while this page could not reach the library. The host may have restarted the server.',
}

const ENDING_TEXTS: Readonly<Record<Ending['reason'], string>> = {
  idle: 'Its owner is away. It goes on if they come back.',
  untouched: 'Nobody has played for a while. It goes on if a player presses a button.',
  time: "Its owner's time is nearly up.",
}

/** A countdown in minutes and at last in steps of 10 s, so that a screen reader can keep up. */
export function countdownText(atUnixMs: number, nowMs: number): string {
  const seconds = 10 * Math.max(1, Math.ceil((atUnixMs - nowMs) / 10_000))
  return seconds > 120 ? minutesText(Math.ceil(seconds / 60)) : `${seconds} seconds`
}

export function endingText(
  { reason, atUnixMs, closedMessage }: Ending,
  nowMs: number,
): { title: string; text: string } {
  const left = countdownText(atUnixMs, nowMs)
  return closedMessage === undefined
    ? { title: `The session ends within ${left}`, text: ENDING_TEXTS[reason] }
    : { title: `Save your game: the library closes within ${left}`, text: closedMessage }
}

export function closedText(message: string): string {
  return `The library is closed: ${message}`
}

/** What a session does or waits for, as a heading. */
export function stepText({ step, heading }: { step: Step; heading?: string }): string {
  return heading ?? STEP_TEXTS[step]
}

export function endText({ title, reason, detail }: NonNullable<LibraryState['ended']>): string {
  return `${title} ${END_TEXTS[reason]}${detail === undefined ? '' : ` (${detail.replace(/\.$/, '')})`}`
}

export function minutesText(minutes: number): string {
  return minutes === 1 ? '1 minute' : `${minutes} minutes`
}

/** What is known about the wait, beside its step. */
export function waitText({ position, latestUnixMs, detail = '' }: SessionView, nowMs: number): string {
  const place =
    position === undefined
      ? ''
      : position === 1
        ? 'You are next in the queue.'
        : `You are number ${position} in the queue.`
  const time =
    latestUnixMs === undefined
      ? ''
      : `About ${minutesText(Math.max(1, Math.ceil((latestUnixMs - nowMs) / 60_000)))} at most.`
  return [detail, place, time].filter((text) => text !== '').join(' ')
}

/** It changes five minutes and one minute before the end. */
export function timeWarning(
  { endsUnixMs = Infinity }: Pick<SessionView, 'endsUnixMs'>,
  nowMs: number,
): string | undefined {
  const minutes = [1, 5].find((limit) => endsUnixMs - nowMs <= limit * 60_000)
  return minutes === undefined ? undefined : `Less than ${minutesText(minutes)} left. Save your game.`
}

/** Whether its room exists, so that a client can wait at the relay for the first frame. */
export function isJoinable({ step }: SessionView): boolean {
  return ['image', 'game', 'ready'].includes(step)
}
