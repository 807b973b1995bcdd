// SPDX-License-Identifier: Apache-2.0
// Fits a new installation into the place of an earlier one. Players' saves beside a game are kept by their paths in its
// folder, so its program should stay where it was.

import { constants, copyFile, readdir, rename } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { GAME_FILE, listPcPrograms, readPcGame } from '@nestri/collections'
import type { PcGame } from '@nestri/collections'
import { Folder, SETUP_FOLDER } from '@nestri/homes'
import { makeFolders, mergeTree, nameOf } from './merge-tree.ts'
import type { MergeOptions } from './merge-tree.ts'
import type { Workspace } from './workspace.ts'

const COVER = /^(cover|folder)\.(png|jpe?g|webp)$/i

export interface ReplacementOptions extends Pick<MergeOptions, 'freeDisk' | 'signal'> {
  /** False after an installer, whose registry keys name its folder. */
  mayMove: boolean
}

/**
 * Prepares the workspace's `changes`, and returns warnings for the host.
 * @throws with a sentence for the host if they have no program
 */
export async function prepareReplacement(
  workspace: Workspace,
  game: PcGame,
  options: ReplacementOptions,
): Promise<string[]> {
  const { changes } = workspace
  const { launch, candidates, problem } = await readPcGame(changes)
  const first = launch?.program ?? candidates[0]
  if (first === undefined) throw new Error(problem)
  const earlier = game.launch?.program ?? game.candidates[0] ?? first
  const programs = [first, ...(await listPcPrograms(changes))]
  const now = programs.find((path) => basename(path).toLowerCase() === basename(earlier).toLowerCase()) ?? first
  const [from, to] = [folderOf(now), folderOf(earlier)]
  const mayMove = options.mayMove && to !== from && to.endsWith(from) && !(await readdir(changes)).includes(GAME_FILE)
  if (mayMove) await moveDown(workspace, to.slice(1, -from.length), options)
  await copyCover(game.folder, changes)
  if (mayMove || from === to) return []
  return [`Its program was ${earlier}, and is ${now} now. It may not find saved games that lay beside the old one.`]
}

/** With a slash at both ends. */
function folderOf(program: string): string {
  return join('/', dirname(program), '/')
}

async function moveDown({ folder, changes }: Workspace, path: string, options: ReplacementOptions): Promise<void> {
  const aside = join(folder, 'aside')
  await rename(changes, aside)
  using work = Folder.at(folder)
  using top = makeFolders(work, [basename(changes)])
  using target = makeFolders(top, nameOf(path).split('/'))
  using source = Folder.at(aside)
  await mergeTree(source, target, { ...options, isSkipped: (name) => name === SETUP_FOLDER })
  await mergeTree(source, top, { ...options, isSkipped: (name) => name.split('/')[0] !== SETUP_FOLDER })
}

async function copyCover(from: string, to: string): Promise<void> {
  const covers = (await readdir(from, { withFileTypes: true })).filter((one) => one.isFile() && COVER.test(one.name))
  const present = await readdir(to)
  for (const { name } of covers.filter((one) => !present.includes(one.name)))
    await copyFile(join(from, name), join(to, name), constants.COPYFILE_EXCL)
}
