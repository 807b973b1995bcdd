// SPDX-License-Identifier: Apache-2.0
// Searches a home for what depends on a user name or on its path. It follows no link, and each search has a deadline.

import { execFile } from 'node:child_process'
import { basename, dirname, join } from 'node:path'
import { isUserName } from './record.ts'

const DEADLINE_SECONDS = 5
const MAX_OUTPUT_BYTES = 16 * 2 ** 20
const MAX_PROFILES = 200
/** Large trees without saves, and thin Wine prefixes, whose user and links the runner sets at every start. */
const SKIPPED = [
  '-mindepth 1 ( -path ./.cache -o -name .nestri-* -o -path */steamapps/common -o -path */drive_c/windows',
  '-o -path ./.windows-games -o -path */nestri-windows/drive_c ) -prune -o',
].join(' ')
/** These are the same for every user. */
const FIXED_PROFILES = ['Public', 'steamuser', 'crossover']
/** `HOME_PATH` within a text, for grep. */
const PATH_IN_TEXT = '(/[[:alnum:]_.@+-]+)*/nestri/homes/[[:alnum:]_.-]+|/home/nestri\\b'

/** A folder `drive_c/users/NAME` of a Wine prefix that has files. */
export interface Profile {
  root: string
  /** Its `drive_c/users`, relative to the root. */
  users: string
  name: string
}

export interface Traces {
  profiles: Profile[]
  /** Absolute links into some home, relative to the root. */
  links: string[]
}

/** Searches a home, or its layers. */
export async function findTraces(root: string): Promise<Traces> {
  const profile = String.raw`-type d -path */drive_c/users/* ! -path */drive_c/users/*/* -printf d%P\0`
  const link = String.raw`( -lname */nestri/homes/* -o -lname /home/nestri* ) -printf l%P\0`
  const found = (await find(root, `${SKIPPED} ${profile} -o ${link}`)).split('\0').slice(0, -1)
  // A name that is not UTF-8 decodes to another name, which could be a link.
  const exact = found.filter((line) => !line.includes('\ufffd'))
  const ofType = (type: string): string[] => exact.flatMap((line) => (line.startsWith(type) ? line.slice(1) : []))
  const named = ofType('d').filter((path) => isUserName(basename(path)) && !FIXED_PROFILES.includes(basename(path)))
  const profiles: Profile[] = []
  for (const path of named.slice(0, MAX_PROFILES)) {
    if ((await find(join(root, path), '-name Temp -prune -o -type f -print -quit')) !== '')
      profiles.push({ root, users: dirname(path), name: basename(path) })
  }
  return { profiles, links: ofType('l') }
}

/** The profile that was written last. */
export async function newestProfile(profiles: readonly Profile[]): Promise<Profile | undefined> {
  let newest = { profile: profiles[0], seconds: 0 }
  for (const profile of profiles) {
    const times = await find(join(profile.root, profile.users, profile.name), String.raw`-type f -printf %T@\n`)
    for (const seconds of times.split('\n').map(Number)) if (seconds > newest.seconds) newest = { profile, seconds }
  }
  return newest.profile
}

/** The paths of homes that small files name, such as a game's settings. */
export async function findNamedPaths(root: string): Promise<string[]> {
  return (await find(root, `${SKIPPED} -type f -size -128k -exec grep -ahoE ${PATH_IN_TEXT} {} +`)).split('\n')
}

/** What find(1) has printed when it ends, fails or runs out of time. `expression` is split at spaces. */
async function find(cwd: string, expression: string): Promise<string> {
  // Unlike Node's own timeout, timeout(1) also ends what find has started.
  const args = [`${DEADLINE_SECONDS}`, 'find', '.', ...expression.split(' ')]
  return await new Promise<string>((resolve) => {
    execFile('timeout', args, { cwd, maxBuffer: MAX_OUTPUT_BYTES }, (_error, stdout) => resolve(stdout))
  }).catch(() => '')
}
