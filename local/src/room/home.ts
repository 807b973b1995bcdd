// SPDX-License-Identifier: Apache-2.0
// Locks a person's home folder (`storage.home`) on this machine. As on a cluster, only one room at a time may use it,
// because two games that write to one home corrupt it.

import { statSync } from 'node:fs'
import { readFile, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { HomePlaces } from '@nestri/homes'
import { lockFile, logFailure, makeFolder } from '@nestri/runtime'
import { removeGameFolder } from '../sandbox/remove-folder.ts'

/** In the lock's file, in place of a room's name. */
const BORROWER = '(cleanup)'
/** Whoever waits for a home changes the time of its lock this often, and a borrower looks as often. */
const KNOCK_MS = 50

export interface Home extends AsyncDisposable {
  folder: string
  /** For what sandboxed games of this home save beside their files. */
  layerFolder: string
}

export interface HomeOptions {
  /** Whose home it is. */
  name: string
  /** Name of the room that wants it. */
  room: string
  /** Folder that outlives runs. */
  dataFolder: string
  /** Where programs are found. */
  path: string
  signal: AbortSignal
  /** Called once when another room has it. */
  onWait: (message: string) => void
}

/** Where a home's parts are. A sandbox shows its game none of the copies. */
export function homePlaces(dataFolder: string, name: string): HomePlaces & { layers: string } {
  return {
    home: join(dataFolder, 'homes', name),
    layers: join(dataFolder, 'layers', name),
    copies: join(dataFolder, 'copies', name),
  }
}

/**
 * Takes the home, which is made where it is missing. Disposing of it lets the next room have it.
 * @throws when it cannot be written; the signal's reason when it aborts
 */
export async function openHome({ name, room, dataFolder, path, signal, onWait }: HomeOptions): Promise<Home> {
  const { home: folder, layers } = homePlaces(dataFolder, name)
  const file = `${folder}.lock`
  await makeFolder(folder, { mode: 0o700 })
  const held = await waitForLock(file, { name, dataFolder, path, signal, onWait })
  // Whoever had the lock may have deleted the home.
  await logFailure(makeFolder(folder, { mode: 0o700 }), 'the home was not created')
  // The name only improves the message of a waiting room, so a full disk must not stop the start here.
  await logFailure(writeFile(file, `${room}\n`), "the home's user was not noted")
  return {
    folder,
    layerFolder: layers,
    [Symbol.asyncDispose]: async () => await held[Symbol.asyncDispose](),
  }
}

async function waitForLock(file: string, options: Omit<HomeOptions, 'room'>): Promise<AsyncDisposable> {
  const { name, dataFolder, path, signal, onWait } = options
  const knock = (): void => void utimes(file, new Date(), new Date()).catch(() => undefined)
  using stack = new DisposableStack()
  return await lockFile(file, {
    env: { PATH: path },
    hint: `Make ${dataFolder} writable, or leave spec.storage.home out.`,
    signal,
    onWait: () => {
      stack.use(setInterval(knock, KNOCK_MS))
      void readFile(file, 'utf8').then(
        (user) => user.trim() !== BORROWER && onWait(waitMessage(name, user.trim())),
        () => undefined,
      )
    },
  })
}

/**
 * Takes a home for work that can wait, or returns undefined if it is in use. `wanted` aborts when a room or a job of any
 * process waits for the home: dispose of the result then.
 * @throws when the lock cannot be written; the signal's reason when it aborts
 */
export async function borrowHome(
  options: Omit<HomeOptions, 'room' | 'onWait'>,
): Promise<(AsyncDisposable & { wanted: AbortSignal }) | undefined> {
  const { name, dataFolder, path, signal } = options
  const file = `${homePlaces(dataFolder, name).home}.lock`
  const [busy, wanted] = [new AbortController(), new AbortController()]
  await using stack = new AsyncDisposableStack()
  try {
    const waiting = { signal: AbortSignal.any([signal, busy.signal]), onWait: () => busy.abort() }
    stack.use(await lockFile(file, { env: { PATH: path }, hint: `Make ${dataFolder} writable.`, ...waiting }))
  } catch (error) {
    if (busy.signal.aborted) return undefined
    throw error
  }
  await logFailure(writeFile(file, `${BORROWER}\n`), "the home's user was not noted")
  const timeOfLock = (): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs
  const before = timeOfLock()
  stack.use(setInterval(() => timeOfLock() !== before && wanted.abort(), KNOCK_MS))
  const held = stack.move()
  return { wanted: wanted.signal, [Symbol.asyncDispose]: async () => await held.disposeAsync() }
}

/** A home in `parent` for a game that keeps nothing. Disposing of it removes `parent`. */
export async function openScratchHome(parent: string): Promise<Home> {
  const folder = join(parent, 'home')
  await makeFolder(folder, { mode: 0o700 })
  return {
    folder,
    layerFolder: join(parent, 'layers'),
    [Symbol.asyncDispose]: async () => await removeGameFolder(parent),
  }
}

function waitMessage(home: string, user: string): string {
  const by = user === '' ? 'another room' : `room ${user}`
  return `home ${home} is in use by ${by}; this room starts by itself when that one has ended`
}
