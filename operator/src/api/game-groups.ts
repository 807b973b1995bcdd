// SPDX-License-Identifier: Apache-2.0
// Groups objects by what is wrong with them, so that 5,000 games on one dead volume make one line. Pure.

import type { KubeObject } from '../kube/objects.ts'
import { COLLECTION_LABEL } from './collection.ts'
import { conditionOf } from './conditions.ts'
import type { Condition } from './conditions.ts'
import { GAMES, PERSON_LABEL } from './game.ts'
import type { Game } from './game.ts'

export interface Named {
  /** Such as `a, b, c and 7 more`. */
  subject: string
  /** Of all objects, sorted. */
  names: string[]
}

type Group = Named & { condition: Condition }

const NAMED = 3

/** One group for each message, the largest first. Objects for which `pick` finds no condition are left out. */
export function groupByCondition<T extends KubeObject>(
  objects: Iterable<T>,
  pick: (object: T) => Condition | undefined,
): Group[] {
  const groups = new Map<string | undefined, { condition: Condition; members: T[] }>()
  for (const object of objects) {
    const condition = pick(object)
    if (condition === undefined) continue
    const group = groups.get(condition.message) ?? { condition, members: [] }
    group.members.push(object)
    groups.set(condition.message, group)
  }
  return [...groups.values()]
    .map(({ condition, members }) => ({ condition, ...named(members) }))
    .sort((a, b) => b.names.length - a.names.length)
}

/** Names objects for programs and for people. */
export function named(objects: readonly KubeObject[]): Named {
  const first = objects.map(labelOf).sort().slice(0, NAMED).join(', ')
  return {
    subject: objects.length > NAMED ? `${first} and ${objects.length - NAMED} more` : first,
    names: objects.map(({ metadata }) => metadata.name).sort(),
  }
}

/** A collection's games and a library's rooms have generated names, which tell nobody anything. */
function labelOf(object: KubeObject): string {
  const { name, labels = {} } = object.metadata
  if (object.kind === GAMES.kind && COLLECTION_LABEL in labels) return `"${(object as Game).spec.title}"`
  return PERSON_LABEL in labels ? `${name} of ${labels[PERSON_LABEL]}` : name
}

/** Why a game certainly cannot start: its spec is refused, or it has an obstacle. */
export function gameFault({ status }: Game): Condition | undefined {
  const [accepted, obstacle] = ['Accepted', 'Obstacle'].map((type) => conditionOf(status?.conditions, type))
  return accepted?.status === 'False' ? accepted : obstacle?.status === 'True' ? obstacle : undefined
}

/** The games that cannot start, for the host's page. */
export function gameProblems(games: Iterable<Game>): string[] {
  return groupByCondition(games, gameFault).map(
    ({ subject, condition }) => `NestriGame ${subject}: ${condition.message}`,
  )
}
