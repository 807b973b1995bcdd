// SPDX-License-Identifier: Apache-2.0
// Writes the files by which an installed game's folder describes itself: its registry changes, and `nestri-game.json`.

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { collectPaths, findStartBatch, readList, readPcGame } from '@nestri/collections'
import type { PcLaunch } from '@nestri/collections'
import { addRegistryChanges, Folder, REGISTRY_CHANGES, SETUP_FOLDER } from '@nestri/homes'
import * as v from 'valibot'
import { gameFileName, MAX_GAME_FILE_BYTES } from '../games/pc-game-file.ts'
import { adaptToEmulator } from './emulator-settings.ts'
import { readRegistry } from './installed-files.ts'
import { makeFolders, replaceEntry } from './merge-tree.ts'
import { startOfShortcuts } from './shortcuts.ts'

const text = v.optional(v.string())
const gameFile = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    title: text,
    language: v.fallback(text, undefined),
    collect: v.optional(collectPaths),
    program: text,
    arguments: v.optional(v.array(v.string())),
    startFolder: text,
    emulator: v.fallback(text, undefined),
  }),
)

export interface Description {
  /** Undefined for a patch. */
  title: string | undefined
  /** Undefined keeps the folder's own, and an empty one removes it. */
  language?: string | undefined
  /** How the game has started so far. */
  launch: PcLaunch | undefined
  /** Whether the system's DOSBox or ScummVM may take the place of the game's own. */
  mayUseEmulator?: boolean
  /** One text for each of `REGISTRY_CHANGES`, or none. */
  registry: readonly string[]
}

/** Replaces files, and writes into none. */
export async function describeGame(folder: string, description: Description): Promise<void> {
  using root = Folder.at(folder)
  await addRegistry(root, description.registry)
  const name = await gameFileName(folder)
  const isFile = root.stat(name)?.isFile() === true
  const read = v.safeParse(
    gameFile,
    isFile && (await readList(join(folder, name), MAX_GAME_FILE_BYTES).catch(() => '')),
  )
  const { title, language, collect, ...ownStart } = read.success ? read.output : {}
  const common = { title: description.title ?? title, language: (description.language ?? language) || undefined }
  const write = async (start: object): Promise<void> =>
    await replaceEntry(root, name, `${JSON.stringify({ ...common, ...start, collect }, undefined, 2)}\n`)
  for (const start of await startsOf(folder, ownStart, description)) {
    await write(start)
    const { launch } = await readPcGame(folder)
    if (launch === undefined) continue
    const emulated = description.mayUseEmulator ? await adaptToEmulator(folder, launch) : undefined
    if (emulated !== undefined) await write(emulated)
    return
  }
  await write({})
}

async function addRegistry(root: Folder, registry: readonly string[]): Promise<void> {
  for (const [at, name] of REGISTRY_CHANGES.entries()) {
    const later = registry[at]
    if (!later) continue
    using setup = makeFolders(root, [SETUP_FOLDER])
    await replaceEntry(setup, name, Buffer.from(addRegistryChanges(readRegistry(setup, name), later), 'latin1'))
  }
}

/** The ways to start the game, the best first. Without a program, `own` leaves the choice to the scanner. */
async function startsOf(
  folder: string,
  own: { program?: string | undefined },
  description: Description,
): Promise<object[]> {
  const { title, launch } = description
  const ofShortcuts = await startOfShortcuts(folder)
  const earlier = launch && { program: launch.program, arguments: launch.arguments, startFolder: launch.startFolder }
  const isOfGog = (await readdir(folder)).some((name) => /^goggame-\d+\.info$/i.test(name))
  const program = title === undefined ? undefined : await findStartBatch(folder)
  const ofBatch = program === undefined ? undefined : { ...own, program }
  // A runtime's shortcuts must not replace the game, and a patch's further program must not make it ambiguous.
  const ofWholeGame =
    own.program !== undefined || isOfGog ? [own, ofShortcuts, earlier] : [ofShortcuts, ofBatch, own, earlier]
  return (title === undefined ? [own, earlier, ofShortcuts] : ofWholeGame).filter((one) => one !== undefined)
}
