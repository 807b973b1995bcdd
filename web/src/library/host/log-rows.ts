// SPDX-License-Identifier: Apache-2.0
// Puts the entries of the audit log into names and sentences. Pure.

import { type ErrorCode, ERRORS } from '@nestri/protocol'
import type { AuditAction, EndReason, GameView, HostView, Named } from '@nestri/protocol/library'
import { sentence } from '../../shared/text.ts'
import { HOST_END_TEXTS } from './testers/result-groups.ts'
import { type Names, WORDINGS } from './log-sentences.ts'

type Entry = HostView['audit'][number]

export interface LogRow {
  atUnixMs: number
  address: string
  who: string
  what: string
  result: string
}

const ENDINGS: Readonly<Record<EndReason | 'maintenance', string>> = {
  left: 'They ended it.',
  quit: 'The game quit.',
  idle: 'They were away.',
  untouched: 'Nobody was playing.',
  time: 'Their time was up.',
  host: 'A host ended it.',
  removed: 'They may no longer play it.',
  failed: 'The game failed.',
  maintenance: 'The library was closed.',
}

/** An entry's own names count first, then those of the present, then those that other entries remember. */
export function logRows(
  entries: readonly Entry[],
  present: { people: readonly Named[]; games: readonly Pick<GameView, 'id' | 'title'>[] },
): LogRow[] {
  const oldestFirst = [...entries].reverse()
  const people = new Map(oldestFirst.flatMap((entry) => entry.people ?? []))
  const games = new Map(oldestFirst.flatMap((entry) => entry.games ?? []))
  for (const { handle, name } of present.people) people.set(handle, name)
  for (const { id, title } of present.games) games.set(id, title)
  return entries.map((entry) => {
    const names: Names = {
      person: (handle) => new Map(entry.people).get(handle) ?? people.get(handle) ?? unknownPerson(handle),
      game: (id) => entry.title ?? new Map(entry.games).get(id) ?? games.get(id) ?? unknownGame(id),
    }
    const { atUnixMs, actor, address } = entry
    const who = actor === '' ? (address === '' ? 'Nestri' : 'A visitor') : names.person(actor)
    return { atUnixMs, address, who, what: sentence(whatOf(entry, names)), result: resultOf(entry) }
  })
}

/** Other handles are made from a name, so they are the best that is left of one. */
function unknownPerson(handle: string): string {
  if (handle.startsWith('token:')) return `the token ${handle.slice('token:'.length)}`
  if (/^tester-[a-f\d]{16}$/.test(handle)) return 'a tester'
  return /^id-[a-f\d]{20}$/.test(handle) ? 'a person of the provider' : handle
}

function unknownGame(id: string): string {
  return /-[a-f\d]{12}$/.test(id) ? 'a game that is no longer listed' : id
}

function whatOf({ action, target, result }: Entry, names: Names): string {
  // The portal may be of a later release than this page.
  const [attempt, done] = Object.hasOwn(WORDINGS, action) ? WORDINGS[action as AuditAction] : [`run “${action}”`]
  if (result.startsWith('ERR_')) return `Could not ${attempt}`
  return done?.(target, names) ?? `Asked to ${attempt}`
}

function resultOf({ result, problem, minutes, end, build }: Entry): string {
  if (result === 'ok') return 'Done.'
  if (end !== undefined && Object.hasOwn(HOST_END_TEXTS, end))
    return `${HOST_END_TEXTS[end]} ${minutes ?? 0} min played.${build ? ` Build ${build}.` : ''}`
  if (Object.hasOwn(ENDINGS, result)) return `${ENDINGS[result as EndReason]} ${minutes ?? 0} min played.`
  const told = problem ?? (Object.hasOwn(ERRORS, result) ? ERRORS[result as ErrorCode].message : undefined)
  const hasGaps = problem === undefined && told?.includes('{') === true
  return told === undefined || hasGaps ? 'Refused.' : `Refused: “${sentence(told)}”`
}
