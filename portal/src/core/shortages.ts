// SPDX-License-Identifier: Apache-2.0
// Which paused sessions give way to one that lacks CPU, memory or quota: as few as let it start, and none if they cannot.

import type { Shortage } from '../backend.ts'
import type { Session } from './documents.ts'
import type { Facts } from './facts.ts'

/** Whether an unused session gives way if `other` waits. A member's session never ends for a tester. */
export function yieldsTo(session: Session, other: Session): boolean {
  return session.test !== undefined || other.test === undefined
}

/** Whether this paused session is among those whose end lets a waiting one start. */
export function isInTheWay(sessions: readonly Session[], session: Session, { rooms }: Pick<Facts, 'rooms'>): boolean {
  if (session.pausedAt === undefined) return false
  return sessions.some((other) => {
    const status = yieldsTo(session, other) ? rooms.get(other.room) : undefined
    const options = status?.step === 'ended' ? [] : (status?.shortages ?? [])
    const lastPauseMs = (chosen: readonly Session[]): number => chosen.at(-1)?.pausedAt ?? 0
    const [best] = options
      .map((shortage) => sessionsToEnd(shortage, sessions))
      .filter((chosen) => chosen !== undefined)
      .toSorted((a, b) => a.length - b.length || lastPauseMs(a) - lastPauseMs(b))
    return best?.some((one) => one.room === session.room) === true
  })
}

/** Prefers those that have been paused longest, and lists them first. Undefined = all paused ones hold too little. */
function sessionsToEnd({ lacks, holders }: Shortage, sessions: readonly Session[]): Session[] | undefined {
  // A holder that is no session any more is being freed already.
  const ended = Object.keys(holders).filter((name) => !sessions.some(({ room }) => room === name))
  const areEnough = (chosen: readonly Session[]): boolean => {
    const freed = [...ended, ...chosen.map(({ room }) => room)]
    return Object.entries(lacks).every(
      ([resource, lack]) => freed.reduce((sum, room) => sum + (holders[room]?.[resource] ?? 0), 0) >= lack,
    )
  }
  let chosen = sessions
    .filter(({ room, pausedAt }) => pausedAt !== undefined && room in holders)
    .toSorted((a, b) => (a.pausedAt ?? 0) - (b.pausedAt ?? 0))
  if (!areEnough(chosen)) return undefined
  for (const spared of chosen.toReversed()) {
    const others = chosen.filter((one) => one !== spared)
    if (areEnough(others)) chosen = others
  }
  return chosen
}
