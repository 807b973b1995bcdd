// SPDX-License-Identifier: Apache-2.0
// Writes the files by which an installed game's folder describes itself: its registry changes, and `nestri-game.json`.

import fs from 'node:fs'
import { join } from 'node:path'
import { GAME_FILE, readList, readPcGame } from '@nestri/collections'
import type { PcLaunch } from '@nestri/collections'
import { addRegistryChanges, Folder, REGISTRY_CHANGES, SETUP_FOLDER } from '@nestri/homes'
import * as v from 'valibot'
import { readRegistry } from './installed-files.ts'
import { makeFolders, removeEntry } from './merge-tree.ts'
import { startOfShortcuts } from './shortcuts.ts'

const MAX_GAME_FILE_BYTES = 256 * 1024
const text = v.optional(v.string())
const gameFile = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ title: text, program: text, arguments: v.optional(v.array(v.string())), startFolder: text }),
)

export interface Description {
  /** Of a new game. */
  title: string | undefined
  /** How a patched game has started so far. */
  launch: PcLaunch | undefined
  /** One text for each of `REGISTRY_CHANGES`, or none. */
  registry: readonly string[]
}

/** Replaces files, and writes into none. */
export async function describeGame(folder: string, { title, launch, registry }: Description): Promise<void> {
  using root = Folder.at(folder)
  for (const [at, name] of REGISTRY_CHANGES.entries()) {
    const later = registry[at]
    if (!later) continue
    using setup = makeFolders(root, [SETUP_FOLDER])
    await replaceEntry(setup, name, Buffer.from(addRegistryChanges(readRegistry(setup, name), later), 'latin1'))
  }
  const isFile = root.stat(GAME_FILE)?.isFile() === true
  const read = v.safeParse(
    gameFile,
    isFile && (await readList(join(folder, GAME_FILE), MAX_GAME_FILE_BYTES).catch(() => '')),
  )
  const own = read.success ? read.output : {}
  const write = async (start: object): Promise<void> =>
    await replaceEntry(root, GAME_FILE, `${JSON.stringify({ title: title ?? own.title, ...start }, undefined, 2)}\n`)
  const { title: _, ...ownStart } = own
  const ofShortcuts = await startOfShortcuts(folder)
  const earlier = launch && { program: launch.program, arguments: launch.arguments, startFolder: launch.startFolder }
  // A runtime's shortcuts must not replace the game, and a patch's further program must not make it ambiguous.
  const starts =
    title === undefined || own.program !== undefined ? [ownStart, earlier, ofShortcuts] : [ofShortcuts, ownStart]
  for (const start of starts.filter((one) => one !== undefined)) {
    await write(start)
    if ((await readPcGame(folder)).launch !== undefined) return
  }
  await write({})
}

async function replaceEntry(folder: Folder, name: string, content: string | Buffer): Promise<void> {
  await removeEntry(folder, name)
  folder.allowWriting()
  fs.writeFileSync(folder.place(name), content, { flag: 'wx' })
  fs.chmodSync(folder.place(name), 0o644)
}
