// SPDX-License-Identifier: Apache-2.0
// The rule for a game's list of groups. A person needs one entry of the list, and an empty list admits everybody. The
// entry `adults + family` asks for both groups; earlier releases read it as one group that has no members.

const AND = ' + '
/** As in a NestriGame. */
const [MAX_ENTRIES, MAX_ENTRY_CHARS] = [16, 63]

/** Who may see a game, beside hosts. Null = nobody. */
export type Audience = readonly string[] | null

/** The form in which groups are compared: without case, and without the slash that begins Keycloak's paths. */
export function groupKey(group: string): string {
  return group.toLowerCase().replace(/^\//, '')
}

/** The keys of an entry and of the groups that it combines. */
export function groupKeysIn(entry: string): string[] {
  return [entry, ...entry.split(AND)].map(groupKey)
}

/** Whether a member of the groups with these keys is in the audience. */
export function admits(audience: Audience, keys: readonly string[]): boolean {
  if (audience === null) return false
  const isMember = (group: string): boolean => keys.includes(groupKey(group))
  return audience.length === 0 || audience.some((entry) => isMember(entry) || entry.split(AND).every(isMember))
}

/** Whether everybody in `audience` is also in `limit`. */
export function isNoWider(audience: Audience, limit: Audience): boolean {
  if (audience === null || limit?.length === 0) return true
  return audience.length > 0 && audience.every((entry) => admits(limit, groupKeysIn(entry)))
}

/** Those who are in both. Combinations that do not fit a NestriGame are left out, so the result is never wider. */
export function commonAudience(a: Audience, b: Audience): Audience {
  if (isNoWider(a, b)) return a
  if (a === null || b === null || isNoWider(b, a)) return b
  const combined = a.flatMap((first) => b.map((second) => combine(first, second)))
  const entries: string[] = []
  for (const entry of combined.sort((x, y) => x.length - y.length))
    if (entry.length <= MAX_ENTRY_CHARS && (entries.length === 0 || !isNoWider([entry], entries))) entries.push(entry)
  return entries.length === 0 ? null : entries.slice(0, MAX_ENTRIES)
}

function combine(first: string, second: string): string {
  const byKey = new Map([first, second].flatMap((entry) => entry.split(AND)).map((group) => [groupKey(group), group]))
  return [...byKey.values()].sort().join(AND)
}
