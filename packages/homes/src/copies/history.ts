// SPDX-License-Identifier: Apache-2.0
// The list of a home's copies. Equal saves are one copy, and restores count apart from sessions, so neither an idle session
// nor going back and forth pushes a good copy out. Pure.

import { ANY_GAME, savesCopy } from '@nestri/protocol/library'
import type { SavesCopy } from '@nestri/protocol/library'
import * as v from 'valibot'
import { ownersSchema } from '../saves/owners.ts'
import type { Owners } from '../saves/owners.ts'

const MAX_NAMED_GAMES = 50
/** Runners of earlier releases discard a longer history. */
const MAX_COPIES = 64

export interface Outcome {
  /** Of the files that a session has changed or removed. That is about what keeping the copy before it costs. */
  replacedBytes: number
  /** Whether it has changed more than logs. */
  hasSaved: boolean
}

/** The next session adds the outcome. Earlier releases store none. */
export interface StoredCopy extends SavesCopy, Partial<Outcome> {
  untilNextMs?: number
  /** The games whose latest progress a restore or upload has replaced, so that only this copy has it. */
  played?: string[] | undefined
}

export interface History {
  version: 1
  /** Newest first. */
  copies: StoredCopy[]
  /** The copy from before the last restore or upload. */
  undo?: string | undefined
  /** The last session, until a restore or upload. A runner that is restarted makes no second copy. */
  room?: string | undefined
  /** The games since the last restore or upload, newest first. */
  played?: string[] | undefined
  /** Where each game saves. Earlier releases drop this. */
  owners?: Owners | undefined
}

const storedCopy = v.object({
  ...savesCopy.entries,
  replacedBytes: v.exactOptional(v.number()),
  hasSaved: v.exactOptional(v.boolean()),
  played: v.optional(savesCopy.entries.affects),
  untilNextMs: v.exactOptional(v.number()),
})

export const historySchema: v.GenericSchema<unknown, History> = v.object({
  version: v.literal(1),
  copies: v.pipe(v.array(storedCopy), v.maxLength(MAX_COPIES)),
  undo: v.optional(savesCopy.entries.id),
  room: v.optional(v.string()),
  played: v.optional(savesCopy.entries.affects),
  owners: v.optional(ownersSchema),
})

/** Adds a copy of the present saves, which `games` are about to change. */
export function withCopy(history: History, copy: StoredCopy, games: readonly string[]): History {
  const same = history.copies.find(({ id }) => id === copy.id)
  const isSession = copy.before === 'session'
  const recent = history.played ?? history.copies.at(-1)?.affects ?? []
  // Going back for one game leaves the progress of the others in place.
  const replaced = isSession ? [] : copy.game === '' ? recent : games
  const played = union(replaced, same?.played ?? [])
  const copies =
    same !== undefined && !isSession
      ? history.copies.map((one) =>
          one === same ? { ...one, played, affects: [], isBeforeAttach: copy.isBeforeAttach } : one,
        )
      : [{ ...copy, played }, ...history.copies.filter((one) => one !== same)]
  const inPlace = isSession ? union(games, recent) : recent.filter((game) => !replaced.includes(game))
  return affecting({ ...history, copies: copies.slice(0, MAX_COPIES), played: inPlace }, games)
}

function union(games: readonly string[], others: readonly string[]): string[] {
  return [...new Set([...games, ...others])].slice(0, MAX_NAMED_GAMES)
}

/** Notes that the saves of `games` may now differ from every copy. */
export function affecting(history: History, games: readonly string[]): History {
  const copies = history.copies.map((copy) => {
    const affects = [...new Set([...copy.affects, ...games])]
    return { ...copy, affects: affects.length > MAX_NAMED_GAMES ? [ANY_GAME] : affects }
  })
  return { ...history, copies }
}

/** Notes how the last session has left the saves, unless a restore or upload has changed them since. */
export function withOutcome(history: History, outcome: Outcome, nowMs: number): History {
  const [last, ...older] = history.copies
  if (last?.before !== 'session' || history.room === undefined) return history
  return { ...history, copies: [{ ...last, ...outcome, untilNextMs: nowMs - last.atUnixMs }, ...older] }
}
