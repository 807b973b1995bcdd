// SPDX-License-Identifier: Apache-2.0
// The private folder of one run. It records the pid and start time of its launcher. The folders of dead launchers are
// removed together with their processes, after the game's grace period.

import { lstatSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { lstat, lutimes, mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { endMarkedProcesses, processesOf, startTimeOf } from './marked-processes.ts'
import { lockRun, OWNER_FILE, ownerMayLive, TOUCH_MS } from './run-owner.ts'

export interface RunFolder extends AsyncDisposable {
  path: string
  keys: string
  relay: string
  runner: string
  /** Records how long the run's games may take to save, for whoever cleans up if the launcher dies. */
  setGrace: (ms: number) => void
}

const GRACE_DIGITS = 8
/** Time that programs of a dead launcher get to end in their own order, beside the game's, in ms. */
const SWEEP_GRACE_MS = 3_000

/** Makes the folder, readable by its owner alone. It is removed when it is disposed. */
export async function makeRunFolder(parent: string, runId: string): Promise<RunFolder> {
  const path = folderOf(parent, runId)
  const folder = { path, keys: join(path, 'keys'), relay: join(path, 'relay'), runner: join(path, 'runner') }
  const owner = (ms: number): string =>
    `${process.pid} ${startTimeOf(process.pid) ?? ''} ${`${ms}`.padStart(GRACE_DIGITS, '0')}\n`
  // One write of the same length, which also works on a full disk.
  const setGrace = (ms: number): void => writeFileSync(join(path, OWNER_FILE), owner(ms), { flag: 'r+' })
  await mkdir(path, { mode: 0o700 })
  await using stack = new AsyncDisposableStack()
  stack.defer(async () => await rm(path, { recursive: true, force: true }))
  stack.use(lockRun(path))
  for (const name of [folder.keys, folder.relay, folder.runner]) await mkdir(name, { mode: 0o700 })
  writeFileSync(join(path, OWNER_FILE), owner(0))
  const held = stack.move()
  return { ...folder, setGrace, [Symbol.asyncDispose]: async () => await held.disposeAsync() }
}

/** Marks the folder's content as used, once an hour. systemd removes what has lain in /tmp for ten days. Never rejects. */
export async function touchRunFolder({ path, keys }: RunFolder): Promise<void> {
  const now = new Date()
  const touchedMs = (await lstat(keys).catch(() => undefined))?.mtimeMs ?? 0
  if (Math.abs(now.getTime() - touchedMs) < TOUCH_MS) return
  const entries = await readdir(path, { recursive: true, withFileTypes: true }).catch(() => [])
  for (const file of [path, ...entries.map(({ parentPath, name }) => join(parentPath, name))])
    await lutimes(file, now, now).catch(() => undefined)
}

/**
 * Ends what launchers that died left behind, and removes their folders. Returns the ids of their runs.
 * @param onWait told of a run whose game may still be saving, with the longest wait in ms
 */
export async function sweepRuns(parent: string, onWait?: (withinMs: number) => void): Promise<string[]> {
  const swept: string[] = []
  for (const runId of runsIn(parent)) {
    const path = folderOf(parent, runId)
    if (ownerMayLive(path, runId)) continue
    const gameGraceMs = gameGraceOf(path)
    const graceMs = SWEEP_GRACE_MS + gameGraceMs
    if (gameGraceMs > 0 && processesOf(runId).length > 0) onWait?.(graceMs)
    await endMarkedProcesses(runId, { graceMs })
    await rm(path, { recursive: true, force: true })
    swept.push(runId)
  }
  return swept
}

function folderOf(parent: string, runId: string): string {
  return join(parent, `${prefix()}${runId}`)
}

function prefix(): string {
  return `nestri-${process.getuid?.() ?? 0}-`
}

/** Runs of this user; a folder of somebody else with such a name is left alone. */
function runsIn(parent: string): string[] {
  return readdirSync(parent)
    .filter((name) => name.startsWith(prefix()))
    .filter((name) => {
      const stat = lstatSync(join(parent, name), { throwIfNoEntry: false })
      return stat?.isDirectory() === true && stat.uid === process.getuid?.()
    })
    .map((name) => name.slice(prefix().length))
    .filter((runId) => /^[a-z0-9]{26}$/.test(runId))
}

/** 0 for the folders of earlier releases, which do not say. */
function gameGraceOf(path: string): number {
  try {
    return Number(readFileSync(join(path, OWNER_FILE), 'utf8').split(' ')[2]) || 0
  } catch {
    return 0
  }
}
