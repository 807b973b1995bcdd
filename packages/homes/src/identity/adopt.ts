// SPDX-License-Identifier: Apache-2.0
// Lets the games of a home find their saves under another user or at another path, on one machine and in a pod.

import { randomUUID } from 'node:crypto'
import { existsSync, lstatSync, readlinkSync, renameSync, symlinkSync } from 'node:fs'
import { userInfo } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Environment } from '@nestri/protocol'
import { replaceFileSync } from '@nestri/runtime'
import { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'
import type { HomePlaces } from '../files/tree.ts'
import { HOME_PATH, isHomePath, MAX_PATHS, RECORD_FILE, readRecord } from './record.ts'
import type { UserNames } from './record.ts'
import { findNamedPaths, findTraces, newestProfile } from './traces.ts'
import type { Profile } from './traces.ts'

export interface AdoptedHome {
  /** The variables that give games the home's user name; none if they have it anyway. */
  env: Record<string, string>
  /** The name for /etc/passwd. */
  account: string
  /** Where the home has been before. They are well-formed, but a game can choose them. */
  earlierPaths: string[]
}

/**
 * Keeps the user name of a home's first use, and repairs links into its earlier paths. A home without a record is judged
 * by its files. Call it with the home's lock held. What cannot be written is tried again at the next start.
 * @param account the name that getpwuid(3) would give the game
 */
export async function adoptHome(
  { home, layers }: Pick<HomePlaces, 'home' | 'layers'>,
  env: Environment,
  account: string = ownAccount(),
): Promise<AdoptedHome> {
  using folder = Folder.at(home)
  const present = { user: env['USER'] || account, account }
  const recorded = readRecord(folder)
  const { profiles, links } = await findTraces(home)
  if (layers !== undefined && existsSync(layers)) profiles.push(...(await findTraces(layers)).profiles)
  const names = recorded ?? (await inferNames(profiles, present))
  const linked = links.flatMap((link) => attempt(() => repairLink(home, join(home, link))) ?? [])
  const known = [home, ...linked, ...(recorded?.paths ?? (await findNamedPaths(home)))]
  const identity = { ...names, paths: [...new Set(known)].filter(isHomePath).slice(0, MAX_PATHS) }
  if (!isDeepStrictEqual(identity, recorded))
    attempt(() => replaceFileSync(join(home, RECORD_FILE), `${JSON.stringify(identity)}\n`))
  for (const ofPrefix of Map.groupBy(profiles, ({ root, users }) => join(root, users)).values()) {
    const other = await foreignProfile(ofPrefix, names.user)
    if (other !== undefined) attempt(() => linkProfile(other, names.user))
  }
  return {
    env: names.user === present.user && names.account === account ? {} : { USER: names.user, LOGNAME: names.user },
    account: names.account,
    earlierPaths: identity.paths.filter((path) => path !== home),
  }
}

async function inferNames(profiles: readonly Profile[], present: UserNames): Promise<UserNames> {
  const name = (await foreignProfile(profiles, present.user))?.name
  return name === undefined ? present : { user: name, account: name }
}

/** The profile to use instead of the user's own, if that has no files. */
async function foreignProfile(profiles: readonly Profile[], user: string): Promise<Profile | undefined> {
  return profiles.some(({ name }) => name === user) ? undefined : await newestProfile(profiles)
}

/** For a prefix from another user than the rest of the home. Its registry names the old folder, so that stays. */
function linkProfile({ root, users, name }: Profile, user: string): void {
  const path = join(root, users, user)
  const stats = lstatSync(path, { throwIfNoEntry: false })
  if (stats?.isSymbolicLink()) return
  if (stats !== undefined) renameSync(path, join(root, users, `.${user}-${randomUUID()}`))
  symlinkSync(name, path)
}

/** Makes a link into an earlier path of the home relative, and returns that path. */
function repairLink(home: string, link: string): string | undefined {
  const target = readlinkSync(link)
  const earlier = HOME_PATH.exec(target)?.[0] ?? ''
  // The host may have linked to another home, or to files of a user called nestri.
  const isDeliberate = existsSync(earlier) && (dirname(earlier) === dirname(home) || earlier === '/home/nestri')
  const inside = join(home, target.slice(earlier.length))
  if (!isHomePath(earlier) || isDeliberate || inside === link) return undefined
  const draft = join(dirname(link), `.${randomUUID()}.part`)
  symlinkSync(relative(dirname(link), inside) || '.', draft)
  renameSync(draft, link)
  return earlier
}

/** A pod may run as a user that its image does not list. Wine then uses its own name. */
function ownAccount(): string {
  return attempt(() => userInfo().username) ?? 'wine'
}
