// SPDX-License-Identifier: Apache-2.0
// Groups objects by what is wrong with them, so that 5,000 games on one dead volume make one line. Pure.

import type { KubeObject } from '../kube/objects.ts'
import { conditionOf } from './conditions.ts'
import type { Condition } from './conditions.ts'
import type { Game } from './game.ts'

export interface Group {
  condition: Condition
  /** Sorted. */
  names: string[]
}

const NAMED = 3

/** One group for each message, the largest first. Objects for which `pick` finds no condition are left out. */
export function groupByCondition<T extends KubeObject>(
  objects: Iterable<T>,
  pick: (object: T) => Condition | undefined,
): Group[] {
  const groups = new Map<string | undefined, Group>()
  for (const object of objects) {
    const condition = pick(object)
    if (condition === undefined) continue
    const group = groups.get(condition.message) ?? { condition, names: [] }
    group.names.push(object.metadata.name)
    groups.set(condition.message, group)
  }
  for (const { names } of groups.values()) names.sort()
  return [...groups.values()].sort((a, b) => b.names.length - a.names.length)
}

/** `a, b, c and 7 more`. */
export function someNames(names: readonly string[]): string {
  return names.slice(0, NAMED).join(', ') + (names.length > NAMED ? ` and ${names.length - NAMED} more` : '')
}

/** Why a game certainly cannot start: its spec is refused, or it has an obstacle. */
export function gameFault({ status }: Game): Condition | undefined {
  const [accepted, obstacle] = ['Accepted', 'Obstacle'].map((type) => conditionOf(status?.conditions, type))
  return accepted?.status === 'False' ? accepted : obstacle?.status === 'True' ? obstacle : undefined
}

/** The games that cannot start, for the host's page. */
export function gameProblems(games: Iterable<Game>): string[] {
  return groupByCondition(games, gameFault).map(
    ({ names, condition }) => `NestriGame ${someNames(names)}: ${condition.message}`,
  )
}
