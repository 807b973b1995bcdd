// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Runs clang-tidy on the files given as arguments, or on every C++ file that is not exempt. The rules are in .clang-tidy.

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { filesToTidy } from './checks/exempt.mjs'
import { projectFiles } from './project-files.mjs'
import { cacheRoot, root } from './setup/paths.mjs'

/** The first version that does not walk through system headers, which halves its time. Debian 12 and 13 have it. */
const CLANG_TIDY = 'clang-tidy-22'
/**
 * File by file, this folder would take eight minutes. So its headers are checked as part of the sources that include
 * them, and the analyzer follows fewer paths. A header that is named as an argument is still checked on its own.
 */
const GATEWAY = 'gateway/native'
/** Also for tests, where every assertion multiplies the paths. */
const FEWER_PATHS = ['-Xclang', '-analyzer-config', '-Xclang', 'max-nodes=5000']
const RULES = join(root, '.clang-tidy')
/** Holds an empty file for each input that has passed. */
const PASSED = join(cacheRoot(), 'tidy')

/**
 * Exits if the program cannot start, and throws if it fails.
 * @param {string} program
 * @param {string[]} args
 * @returns {Promise<string>} its standard output
 */
async function run(program, args) {
  try {
    return (await promisify(execFile)(program, args, { cwd: root, maxBuffer: Infinity })).stdout
  } catch (error) {
    const { syscall, message } = /** @type {import('node:child_process').ExecFileException} */ (error)
    if (syscall === undefined) throw error
    process.stderr.write(`${program} could not run (${message}): install it with npm run setup -- --for test\n`)
    return process.exit(1)
  }
}

const versionAndRules = [await run(CLANG_TIDY, ['--version']), readFileSync(RULES, 'utf8')]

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

/**
 * A hash of everything that decides a file's result, the same in every clone.
 * @param {string} file
 * @param {string[]} flags for the compiler
 * @param {string[]} args for clang-tidy
 * @returns {Promise<string>}
 */
async function hashOfInput(file, flags, args) {
  // The source with its headers, macros and comments. A NOLINT comment changes the result.
  const source = await run('c++', [...flags, '-E', '-fdirectives-only', file])
  const parts = [...versionAndRules, readFileSync(resolve(root, file), 'utf8'), source]
  return createHash('sha256')
    .update([...parts, ...args].join('\0').replaceAll(root, ''))
    .digest('hex')
}

/** @param {string} file */
async function tidy(file) {
  const flags = [...flagsFor(file), ...(file.startsWith(GATEWAY) ? [`-iquote${GATEWAY}`] : [])]
  const args = ['--quiet', `--config-file=${RULES}`, `--header-filter=${GATEWAY}/`, file, '--', ...flags]
  if (file.startsWith(GATEWAY) || file.includes('/tests/') || file.startsWith('tools/gpu-drivers/'))
    args.push(...FEWER_PATHS)
  try {
    const marker = join(PASSED, await hashOfInput(file, flags, args))
    if (existsSync(marker)) return
    await run(CLANG_TIDY, args)
    mkdirSync(PASSED, { recursive: true })
    writeFileSync(marker, '')
  } catch (error) {
    const { stdout, stderr } = /** @type {import('node:child_process').ExecFileException} */ (error)
    process.stderr.write([stdout, stderr].join(''))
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
