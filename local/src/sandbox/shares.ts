// SPDX-License-Identifier: Apache-2.0
// Decides which of the host's folders a room's sandbox sees.

import { existsSync, realpathSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { NestriError } from '@nestri/protocol'
import type { NestriRoomSpec } from '@nestri/protocol'
import { findProgram } from '@nestri/runtime'
import { launchCommand } from '../terminal/summary.ts'

export interface Share {
  path: string
  readOnly: boolean
}

export interface Surroundings {
  /** The room's own. */
  home: string
  /** Where `~/` of the room's folders leads. */
  hostHome: string
  /** What holds keys, links and other rooms' homes. Nothing in it can be shared. */
  ours: readonly string[]
  /** Folders that every sandbox sees. */
  system: readonly string[]
  path: string
}

/** They hold the sockets of the host's session, or are the sandbox's own. */
const SESSION = ['/run/user', '/run/dbus', '/tmp/.X11-unix', '/dev', '/proc', '/sys']

export function isInside(folder: string, path: string): boolean {
  return !/^\.\.(\/|$)/.test(relative(folder, path))
}

/**
 * The game's folder, read-only, and the folders that the room names. Outer ones come first.
 * @throws {NestriError} ERR_SHARED_FOLDER
 */
export function sharesOf(spec: NestriRoomSpec, around: Surroundings): Share[] {
  const named = (spec.storage.folders ?? []).map(({ path, readOnly }) => ({
    path: resolve(path.replace(/^~/, () => around.hostHome)),
    readOnly,
  }))
  const ofGame = gamePaths(spec, around)
    .filter((path) => ![...around.system, ...named.map((share) => share.path)].some((seen) => isInside(seen, path)))
    .map((path) => ({ path, readOnly: true }))
  const all = [...named, ...ofGame].sort((a, b) => a.path.length - b.path.length)
  // A guest could turn a path below a writable folder into a link to anywhere. It is visible through that folder anyway.
  const writable = [around.home, ...all.filter(({ readOnly }) => !readOnly).map(({ path }) => path)]
  const shares = all.filter(
    ({ path }) => path !== around.home && !writable.some((folder) => passesThrough(folder, path)),
  )
  for (const { path } of shares) {
    const reason = existsSync(path) ? objection(realpathSync(path), around) : 'it does not exist'
    if (reason !== undefined) throw new NestriError('ERR_SHARED_FOLDER', { folder: path, reason })
  }
  return shares
}

function gamePaths(spec: NestriRoomSpec, around: Surroundings): string[] {
  const { workingDirectory } = spec.runner
  const [command] = launchCommand(spec, undefined)
  const isInHome = /^~(\/|$)/.test(workingDirectory)
  const folder = workingDirectory === '' || isInHome ? undefined : resolve(workingDirectory)
  if (command === undefined || (isInHome && /^[^/]+\//.test(command))) return []
  const program = command.includes('/') ? resolve(folder ?? '', command) : findProgram(command, around.path)
  if (program === undefined || (folder !== undefined && isInside(folder, program)))
    return folder === undefined ? [] : [folder]
  // A program that lies directly in the home folder or in /tmp is shared alone.
  const isAlone = !existsSync(program) || objection(realpathSync(dirname(program)), around) !== undefined
  return [...(folder === undefined ? [] : [folder]), isAlone ? program : dirname(program)]
}

/** Whether a folder above `path` is `folder` or lies in it, by whatever links. */
function passesThrough(folder: string, path: string): boolean {
  const above = dirname(path)
  if (above === path || !existsSync(folder)) return false
  return (existsSync(above) && isInside(realpathSync(folder), realpathSync(above))) || passesThrough(folder, above)
}

function objection(path: string, { hostHome, ours }: Surroundings): string | undefined {
  const real = (folder: string): string => (existsSync(folder) ? realpathSync(folder) : folder)
  if (isInside(path, real(hostHome))) return 'it contains your home folder'
  const overlaps = (folder: string): boolean => isInside(path, real(folder)) || isInside(real(folder), path)
  if (ours.some(overlaps)) return "it would show the relay's keys or the homes of other rooms"
  return SESSION.some(overlaps) ? 'it leads to your desktop session or to devices' : undefined
}
