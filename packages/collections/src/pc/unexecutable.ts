// SPDX-License-Identifier: Apache-2.0
// Finds the programs of a Linux game that have lost their executable bit, as they do in a zip file.

import { stat } from 'node:fs/promises'
import { posix } from 'node:path'
import { readSmall } from '../read/files.ts'
import type { GameFolder } from './game-folder.ts'
import { readProgram } from './program.ts'
import { mayBeProgram } from './search.ts'
import type { Program } from './search.ts'

const MAX_UNEXECUTABLE = 20
const MAX_FOLDERS = 48
const MAX_FILES = 128
const MAX_SCRIPT_BYTES = 64 * 1024
/** Runtimes such as Java and Python keep their programs in these, and they are searched first. */
const PROGRAM_FOLDER = /^(s?bin|lib|usr|jre|jdk|java|runtime|mono|engine)|linux|x64|x86|amd64/i

/**
 * The game's program if it lacks the bit, and then the others, which it may start. The likeliest come first.
 * Unlike the search for the game's program, this includes runtimes and helpers.
 */
export async function findUnexecutable(program: Program, folder: GameFolder): Promise<string[]> {
  if (program.kind === 'windows') return []
  const script = program.isScript
    ? await readSmall(await folder.use(program.path), MAX_SCRIPT_BYTES).catch(() => '')
    : ''
  const words = new Set([posix.parse(program.path).name, ...String(script).split(/[\s/"'=]/)])
  const isNamed = (path: string): number => Number(words.has(posix.basename(path)))
  const paths = (await possiblePrograms(folder)).filter((path) => path !== program.path)
  const found = program.isExecutable ? [] : [program.path]
  for (const path of paths.sort((a, b) => isNamed(b) - isNamed(a)).slice(0, MAX_FILES))
    if (await lacksBit(posix.join(folder.root, path)).catch(() => false)) found.push(path)
  return found.slice(0, MAX_UNEXECUTABLE)
}

async function possiblePrograms(folder: GameFolder): Promise<string[]> {
  const [likely, others, paths] = [[''], [] as string[], [] as string[]]
  for (let count = 0; count < MAX_FOLDERS; count++) {
    const path = likely.shift() ?? others.shift()
    if (path === undefined) break
    const { files, folders } = await folder.list(path)
    paths.push(...files.filter(mayBeProgram).map((name) => posix.join(path, name)))
    for (const name of folders.filter((one) => !one.startsWith('.')))
      (PROGRAM_FOLDER.test(name) ? likely : others).push(posix.join(path, name))
  }
  return paths
}

async function lacksBit(file: string): Promise<boolean> {
  if (((await stat(file)).mode & 0o111) !== 0) return false
  const facts = await readProgram(file)
  return facts !== undefined && facts.kind !== 'windows' && !facts.isForeign && facts.installer === undefined
}
