// SPDX-License-Identifier: Apache-2.0
// Checks what the linter cannot see: the licence line of every source file, the length of C++ files, the layout of
// folders, and that only one file loads addons. Prints every problem and exits with 1 if there is one.

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { uncheckedScripts } from './checks/exempt.mjs'
import { crowdedFolders, importCycles } from './checks/layout.mjs'
import { projectFiles } from './project-files.mjs'
import { root } from './setup/paths.mjs'

const LICENCE = 'SPDX-License-Identifier: Apache-2.0'
const SOURCE = /\.(tsx?|mjs|js|cpp|hpp|h|c|css)$/
const NATIVE = /\.(cpp|hpp|h|c)$/
const MAX_NATIVE_LINES = 400
const ADDON_LOADER = 'packages/native/src/load-addon.ts'

/** Problems of one file, as sentences. */
function problemsOf(file, text) {
  const problems = []
  // A program that is started by its name says first what runs it.
  const lines = text.replace(/^#!.*\n/, '').split('\n')
  if (!lines[0].includes(LICENCE)) problems.push(`its first line is not "${LICENCE}"`)
  if (NATIVE.test(file) && lines.length > MAX_NATIVE_LINES + 1) {
    problems.push(`it has ${lines.length - 1} lines, more than ${MAX_NATIVE_LINES}`)
  }
  if (file.endsWith('.ts') && file !== ADDON_LOADER && /(require|import|dlopen)\([^)]*\.node['"`)]/.test(text)) {
    problems.push(`it loads a .node file; only ${ADDON_LOADER} does`)
  }
  return problems.map((problem) => `${file}: ${problem}`)
}

const files = projectFiles(SOURCE).filter((file) => !file.endsWith('.gen.ts'))
const folders = new Set(files.map(dirname))
const sources = new Map(files.map((file) => [file, readFileSync(join(root, file), 'utf8')]))
const problems = [
  ...[...sources].flatMap(([file, text]) => problemsOf(file, text)),
  ...crowdedFolders(projectFiles(/./).filter((file) => folders.has(dirname(file)))),
  ...importCycles(sources),
  ...uncheckedScripts(sources),
]
for (const problem of problems) process.stderr.write(`${problem}\n`)
if (problems.length > 0) process.exit(1)
