// SPDX-License-Identifier: Apache-2.0
// What a host's change of limits, groups or role would take from people, so that the page can ask first. Pure.

import { groupKey } from '@nestri/protocol/library'
import type { HostView, OwnLimits, PersonView } from '@nestri/protocol/library'

type Library = Pick<HostView, 'sessions' | 'limits'>
type Rights = Pick<PersonView, 'role' | 'groups' | 'limits'>

/** The title of the game in which a person is, as its owner or as a visitor. */
export function playedTitle({ sessions }: Pick<Library, 'sessions'>, handle: string): string | undefined {
  const own = sessions.find(({ owner }) => owner.handle === handle)
  return (own ?? sessions.find(({ visitors }) => visitors.some((one) => one.handle === handle && one.isHere)))?.title
}

/** Sentences about new limits for everybody. Empty if no session gets shorter. */
export function ofLimits(library: Library, people: readonly PersonView[], limits: OwnLimits): string[] {
  return people.flatMap(({ handle, name, limits: own }) => {
    const title = playedTitle(library, handle)
    const isShorter = isTighter({ ...library.limits, ...own }, { ...limits, ...own })
    return title !== undefined && isShorter ? shortened(name, title) : []
  })
}

/** Sentences about the edit of a person. Empty if nothing ends by it. */
export function ofEdit(library: Library, before: PersonView, after: Rights): string[] {
  const { name } = before
  const title = playedTitle(library, before.handle)
  const isDemoted = before.role === 'host' && after.role !== 'host'
  const kept = new Set(after.groups.map(groupKey))
  const losesGroup = after.role !== 'host' && before.groups.some((group) => !kept.has(groupKey(group)))
  const isShorter = isTighter({ ...library.limits, ...before.limits }, { ...library.limits, ...after.limits })
  return [
    isDemoted &&
      `${name} is no longer a host. Their unused invites and their tokens and links for testers end, with the testers' sessions. Devices that they admitted for other hosts are signed out.`,
    title !== undefined &&
      (isDemoted || losesGroup) &&
      `${name} is playing ${title}. That ends at once if the game is no longer open to them.`,
    title !== undefined && isShorter && shortened(name, title),
  ].filter((text) => text !== false)
}

function shortened(name: string, title: string): string {
  return `${name} is playing ${title}. That ends when the new minutes are used up, or at once if they already are.`
}

function isTighter(before: OwnLimits, after: OwnLimits): boolean {
  return (['minutesPerSession', 'minutesPerDay'] as const).some(
    (name) => (after[name] || Infinity) < (before[name] || Infinity),
  )
}
