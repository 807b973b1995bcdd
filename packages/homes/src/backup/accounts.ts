// SPDX-License-Identifier: Apache-2.0
// The people in a backup of a machine or a cluster. Pure.

import * as v from 'valibot'

/** Where a machine's backup has the accounts. */
export const ACCOUNTS_FILE = 'library/people.json'

/** Only what every release has stored. Whether a library can read the whole document is checked elsewhere. */
const accountsSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    people: v.array(
      v.object({
        handle: v.string(),
        devices: v.optional(v.array(v.object({ hash: v.string() })), []),
        invite: v.optional(v.object({ hash: v.string() })),
      }),
    ),
  }),
)
const secretSchema = v.pipe(v.string(), v.parseJson(), v.object({ data: v.object({ 'people.json': v.string() }) }))

export interface Account {
  handle: string
  /** Their devices and their open invitation. A namesake in a new library has none of these. */
  signIns: string[]
}

/** The accounts in a backup's documents. A damaged document has none. */
export function accountsIn(documents: ReadonlyMap<string, Buffer | undefined>): Account[] {
  return [...documents].flatMap(([path, content]) => {
    const parsed = v.safeParse(accountsSchema, accountsText(path, content))
    return (parsed.success ? parsed.output.people : []).map(({ handle, devices, invite }) => ({
      handle,
      signIns: [...devices, ...(invite ? [invite] : [])].map(({ hash }) => hash),
    }))
  })
}

function accountsText(path: string, content: Buffer | undefined): string | undefined {
  if (path === ACCOUNTS_FILE) return content?.toString()
  if (!path.startsWith('objects/Secret/')) return undefined
  const secret = v.safeParse(secretSchema, content?.toString())
  return secret.success ? Buffer.from(secret.output.data['people.json'], 'base64').toString() : undefined
}
