// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Runs clang-tidy on the files given as arguments, or on every C++ file that is not exempt. The rules are in .clang-tidy.

import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { filesToTidy } from './checks/exempt.mjs'
import { projectFiles } from './project-files.mjs'
import { root } from './setup/paths.mjs'

/** The first version that reads libstdc++'s std::expected. Debian 12 and 13 and Ubuntu 24.04 have it. */
const CLANG_TIDY = 'clang-tidy-19'
/**
 * File by file, this folder would take eight minutes. So its headers are checked as part of the sources that include
 * them, and the analyzer follows fewer paths. A header that is named as an argument is still checked on its own.
 */
const GATEWAY = 'gateway/native'
const GATEWAY_FLAGS = [`-iquote${GATEWAY}`, '-Xclang', '-analyzer-config', '-Xclang', 'max-nodes=5000']

/**
 * The include folders and macros of a file's addon. Headers and the parts of a unity build have no compile command of
 * their own, so these are collected from all commands.
 * @param {string} file
 * @returns {string[]}
 */
function flagsFor(file) {
  const source = join(root, /^(view|gateway)\//.exec(file)?.[1] ?? 'streamer', 'native')
  const database = join(source, 'build', 'compile_commands.json')
  const commands = existsSync(database) ? readFileSync(database, 'utf8') : ''
  const built = [...commands.matchAll(/ -(?:I|isystem)([^\s"]+)/g)].map(([, path = '']) =>
    resolve(source, 'build', path),
  )
  let folders = [source, join(root, 'packages'), ...built]
  if (file.startsWith(GATEWAY)) folders = folders.filter((folder) => folder !== source)
  const macros = commands.match(/(?<= )-D(?:GST|NAPI|NODE)_[\w=]+/g) ?? []
  const language = file.endsWith('.cpp') ? '-xc++' : '-xc++-header'
  // As system headers, so that the macros of libraries and exempt files raise nothing in the file that uses them.
  return [language, '-std=c++2b', ...new Set([...folders.map((folder) => `-isystem${folder}`), ...macros])]
}

/** @param {string} file */
async function tidy(file) {
  const args = ['--quiet', `--config-file=${join(root, '.clang-tidy')}`, `--header-filter=${GATEWAY}/`, file, '--']
  args.push(...flagsFor(file), ...(file.startsWith(GATEWAY) ? GATEWAY_FLAGS : []))
  try {
    await promisify(execFile)(CLANG_TIDY, args, { cwd: root })
  } catch (error) {
    const { syscall, message, stdout, stderr } = /** @type {import('node:child_process').ExecFileException} */ (error)
    if (syscall !== undefined) {
      process.stderr.write(`${CLANG_TIDY} could not run (${message}): install it with npm run setup -- --for test\n`)
      process.exit(1)
    }
    process.stderr.write(`${stdout}${stderr}`)
    process.exitCode = 1
  }
}

const named = process.argv.slice(2)
const all = filesToTidy(projectFiles(/./)).filter((file) => !file.startsWith(GATEWAY) || file.endsWith('.cpp'))
// The workers share one iterator.
const files = (named.length > 0 ? named : all).values()
await Promise.all(
  Array.from({ length: availableParallelism() }, async () => {
    for (const file of files) await tidy(file)
  }),
)
