// SPDX-License-Identifier: Apache-2.0
// Whether a status is worth writing. Pure.

/** How a status differs. `soft`: only in figures that change all the time, which are written now and then. */
export type StatusChange = 'none' | 'soft' | 'hard'

/** Compares a status with the stored one; `withoutStats` = the status without what makes a soft change. */
export function statusChange<Status extends object>(
  before: Status | undefined,
  now: Status,
  withoutStats: (status: Status) => object,
): StatusChange {
  if (before === undefined) return 'hard'
  if (isSame(before, now)) return 'none'
  return isSame(withoutStats(before), withoutStats(now)) ? 'soft' : 'hard'
}

type Fields = Readonly<Record<string, unknown>>

/** Whether both are stored alike: a field that is undefined is none. */
function isSame(one: unknown, other: unknown): boolean {
  if (one === other) return true
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false
  if (Array.isArray(one) && Array.isArray(other)) {
    return one.length === other.length && one.every((item, index) => isSame(item, other[index]))
  }
  return Array.isArray(one) === Array.isArray(other) && haveSameFields(one as Fields, other as Fields)
}

function haveSameFields(one: Fields, other: Fields): boolean {
  for (const name in other) if (one[name] === undefined && other[name] !== undefined) return false
  for (const name in one) {
    const same = name === 'conditions' ? isSame(byType(one[name]), byType(other[name])) : isSame(one[name], other[name])
    if (!same) return false
  }
  return true
}

/** The server may keep conditions in another order. */
function byType(conditions: unknown): unknown {
  if (!Array.isArray(conditions)) return conditions
  return conditions.toSorted((a: { type: string }, b: { type: string }) => (a.type < b.type ? -1 : 1))
}
