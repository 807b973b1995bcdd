// SPDX-License-Identifier: Apache-2.0
// Checks that a Wine prefix is not in use. All programs of a prefix share one wineserver and its services, with the
// environment of the first program. A game that joined another wineserver would have no gamepads, and stopping ours
// would freeze programs that joined it.

import { readlinkSync, realpathSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { NestriError, WINE_SERVICES } from '@nestri/protocol'
import { environmentOf, listProcesses, pause } from '@nestri/runtime'

type Variables = Readonly<Record<string, string>>

/** File names of Wine's loaders and servers. */
const WINE_PROGRAM = /^wine(server)?(32|64)?(-preloader|-stable|-development|-staging)?$/
/** A wineserver stays for 3 s after its last program, and then shuts its services down. */
const LINGER_MS = 8_000
const POLL_MS = 200

interface WineProcess {
  pid: number
  program: string
  prefix: string
  isOurs: boolean
}

/** The folder in which Wine keeps drive C: and the registry. Pure. */
export function winePrefixOf(env: Variables): string {
  return env['WINEPREFIX'] || join(env['HOME'] ?? '', '.wine')
}

/**
 * Before the start of a game that Wine runs directly: waits for a wineserver that is about to exit.
 * @throws {NestriError} ERR_WINE_IN_USE
 */
export async function requireFreePrefix(
  command: readonly string[],
  env: Variables,
  signal: AbortSignal,
): Promise<void> {
  if (!WINE_PROGRAM.test(basename(command[0] ?? ''))) return
  const prefix = canonical(winePrefixOf(env))
  const endMs = performance.now() + LINGER_MS
  while (!signal.aborted) {
    const users = wineProcesses(() => false).filter((one) => one.prefix === prefix)
    if (users.length === 0) return
    if (users.some((one) => !isService(one)) || performance.now() > endMs) throw inUse(prefix, users)
    await pause(POLL_MS, signal)
  }
}

/**
 * For a game that a script starts, whose prefix is known only once it runs: ERR_WINE_IN_USE where one of `pids` has joined a
 * wineserver that is not among them.
 */
export function foreignPrefixError(pids: readonly number[]): NestriError | undefined {
  if (!pids.some(isWine)) return undefined
  const all = wineProcesses((pid) => pids.includes(pid))
  for (const { prefix } of all.filter(({ isOurs }) => isOurs)) {
    const users = all.filter((one) => one.prefix === prefix)
    // Each program that finds no server starts one, and all but the first of those exit.
    const servers = users.filter(({ program }) => program.startsWith('wineserver'))
    if (servers.length > 0 && !servers.some(({ isOurs }) => isOurs)) return inUse(prefix, users)
  }
  return undefined
}

/** Those of `pids` that are Wine's services and also serve a program that is not among `pids`. */
export function sharedWineServices(pids: readonly number[]): number[] {
  if (!pids.some(isWine)) return []
  const all = wineProcesses((pid) => pids.includes(pid))
  const shared = new Set(all.filter((one) => !one.isOurs && !isService(one)).map(({ prefix }) => prefix))
  return all.filter((one) => one.isOurs && isService(one) && shared.has(one.prefix)).map(({ pid }) => pid)
}

function inUse(prefix: string, users: readonly WineProcess[]): NestriError {
  const others = users.filter(({ isOurs }) => !isOurs)
  // start.exe only waits for the program that it has started.
  const programs = others.filter((one) => !isService(one) && one.program !== 'start.exe')
  const named = (programs.length > 0 ? programs : others).slice(0, 3)
  return new NestriError('ERR_WINE_IN_USE', {
    prefix,
    programs: named.map(({ program, pid }) => `${program} (pid ${pid})`).join(', '),
  })
}

function wineProcesses(isOurs: (pid: number) => boolean): WineProcess[] {
  return listProcesses().flatMap(({ pid, program }) => {
    const env = isWine(pid) ? environmentOf(pid) : {}
    if (Object.keys(env).length === 0) return []
    return [{ pid, program, prefix: canonical(winePrefixOf(env)), isOurs: isOurs(pid) }]
  })
}

function isService({ program }: WineProcess): boolean {
  return WINE_SERVICES.includes(program)
}

function isWine(pid: number): boolean {
  try {
    return WINE_PROGRAM.test(basename(readlinkSync(`/proc/${pid}/exe`).replace(/ \(deleted\)$/, '')))
  } catch {
    // Gone, or another user's: Wine refuses a prefix that the user does not own.
    return false
  }
}

function canonical(path: string): string {
  try {
    return realpathSync(path)
  } catch {
    // Wine has yet to make it.
    return resolve(path)
  }
}
