// SPDX-License-Identifier: Apache-2.0
// What every sandbox sees of the system: programs, settings and GPUs, without the files that are private.

import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { find } from './find.ts'
import { realOrSame } from './paths.ts'
import { SYSTEM } from './places.ts'

/** Each hidden path is a mount, and costs about a millisecond at the start. */
const MAX_HIDDEN = 200

/** The paths below `folders` that this user can read, but not everybody. With too many, their folders are named instead. */
export async function privateFiles(folders: readonly string[]): Promise<string[]> {
  const roots = [...new Set(folders.filter((path) => existsSync(path)).map(realOrSame))]
  if (roots.length === 0) return []
  const test = '-mindepth 1 ! -type l ( ! -perm -o=r -o -type d ! -perm -o=x -o -type s ) -prune'
  let paths = await find([...roots, ...`${test} ( -readable -o -executable ) -print0`.split(' ')])
  while (paths.length > MAX_HIDDEN) {
    const below = paths.flatMap((path) => foldersAbove(path, roots))
    // The deepest folder that holds a tenth of the limit hides the fewest public files.
    const [folder] = [...Map.groupBy(below, (path) => path)]
      .filter(([, { length }]) => length >= MAX_HIDDEN / 10)
      .map(([path]) => path)
      .sort((a, b) => b.length - a.length)
    if (folder === undefined) break
    paths = [folder, ...paths.filter((path) => !isWithin(folder, path))]
  }
  return paths
}

function foldersAbove(path: string, roots: readonly string[]): string[] {
  const parent = dirname(path)
  return roots.includes(parent) ? [] : [parent, ...foldersAbove(parent, roots)]
}

/** Bubblewrap's options for the system folders, /proc and /dev, and the empty folders that cover hidden ones. */
export function systemMounts(hidden: readonly string[]): { options: string[]; covers: string[] } {
  const system = SYSTEM.filter((path) => existsSync(path))
  const reals = [...new Set(hidden.filter((path) => existsSync(path)).map(realOrSame))]
  // A system folder may itself be a link to another disk.
  const inSystem = system
    .filter((folder) => !isLinkIntoSystem(folder))
    .flatMap((folder) => {
      const source = realOrSame(folder)
      return reals
        .filter((path) => path !== source && isWithin(source, path))
        .map((path) => join(folder, relative(source, path)))
    })
  const secrets = inSystem.filter((path) => !inSystem.some((outer) => path !== outer && isWithin(outer, path)))
  const covers = secrets.filter((path) => lstatSync(path).isDirectory())
  // systemd-resolved keeps it in /run.
  const resolver = realOrSame('/etc/resolv.conf')
  const options = [
    ...system.flatMap((path) =>
      isLinkIntoSystem(path) ? ['--symlink', readlinkSync(path), path] : ['--ro-bind', path, path],
    ),
    ...secrets.flatMap((path) => (covers.includes(path) ? ['--tmpfs', path] : ['--ro-bind', '/dev/null', path])),
    ...(isWithin('/etc', resolver) ? [] : ['--ro-bind', resolver, resolver]),
    ...['--proc', '/proc', '--dev', '/dev'],
    ...gpuDevices().flatMap((path) => ['--dev-bind', path, path]),
  ]
  return { options, covers }
}

/** The groups that may open the GPUs, except root's. */
export function gpuGroups(): number[] {
  const nodes = gpuDevices().flatMap((path) =>
    statSync(path).isDirectory() ? readdirSync(path).map((name) => join(path, name)) : path,
  )
  return [...new Set(nodes.map((path) => statSync(path).gid))].filter((gid) => gid !== 0)
}

/** An /etc/passwd in which the game's user has the player's home, because Java and many games ignore HOME. */
export function passwdText({ uid, gid, home }: { uid: number; gid: number; home: string }, name: string): string {
  return `${name}:x:${uid}:${gid}::${home}:/bin/sh\nroot:x:0:0::/root:/bin/sh\n`
}

/** The name of a user in the host's /etc/passwd. */
export function accountName(uid: number): string | undefined {
  const entries = readFileSync('/etc/passwd', 'utf8').split('\n')
  return entries.map((line) => line.split(':')).find((fields) => fields[2] === `${uid}`)?.[0]
}

function gpuDevices(): string[] {
  return readdirSync('/dev').flatMap((name) => (/^(dri|kfd|ntsync|dxg|nvidia.*)$/.test(name) ? `/dev/${name}` : []))
}

function isLinkIntoSystem(path: string): boolean {
  return lstatSync(path).isSymbolicLink() && ['/usr', '/var/opt'].some((folder) => isWithin(folder, realOrSame(path)))
}
