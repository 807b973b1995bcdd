// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Decides whether a file is an input of a test. A test claims what its row lists, and all that this and the test itself
// import or name. A file that cannot be traced so counts for more tests, never for fewer.

import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { projectFiles } from '../project-files.mjs'
import { root } from '../setup/paths.mjs'
import { MODULE, SourceGraph } from './source-graph.mjs'
import { rowOf, ROWS, SETS } from './table.mjs'

const TEST = /\.test\.(ts|mjs)$|_test\.cpp$/
/** Unit tests that look at the whole repository. */
const SEES_ALL = /^(scripts|e2e\/released)\/.*\.test\./

/**
 * Whether an input of the table covers a path.
 * @param {string} input a file, a folder, or the beginning of paths followed by `*`
 * @param {string} path
 */
export function covers(input, path) {
  return input.endsWith('*') ? path.startsWith(input.slice(0, -1)) : path === input || path.startsWith(`${input}/`)
}

/**
 * @param {string} set
 * @param {string} path
 */
function isInSet(set, path) {
  return SETS.get(set)?.some((input) => covers(input, path)) ?? false
}

/** @param {string} file */
function read(file) {
  return readFileSync(join(root, file), 'utf8')
}

/**
 * @param {string} path
 * @returns {string[]} the innermost first, without the root
 */
function foldersAround(path) {
  const folder = dirname(path)
  return folder === '.' ? [] : [folder, ...foldersAround(folder)]
}

/**
 * @template T
 * @param {(key: string) => T} compute
 * @returns {(key: string) => T}
 */
function memoize(compute) {
  /** @type {Map<string, T>} */
  const known = new Map()
  return (key) => {
    const value = known.get(key) ?? compute(key)
    known.set(key, value)
    return value
  }
}

/** The inputs of all tests, as the working tree is now. */
export class TestInputs {
  files = projectFiles(/./)
  #graph = new SourceGraph(this.files, read)
  #workspaces = this.files.filter((file) => file.endsWith('/package.json')).map((file) => dirname(file))
  #optional = SETS.get('@optional') ?? []

  /**
   * Whether a change of `path` can affect `test`.
   * @param {string} path it may have been deleted
   * @param {string} test a unit test, or the file of a row
   * @returns {boolean}
   */
  affects(path, test) {
    if (SEES_ALL.test(test)) return true
    if (TEST.test(path)) return covers(test, path)
    const claims = this.#claimsOf(test)
    // Some tests run the examples of the manual.
    if (path.endsWith('.md')) return claims.files.has(path) || claims.text.includes(basename(path))
    if (claims.files.has(path) || claims.inputs.some((input) => this.#lists(input, path))) return true
    const scope = this.#scopeOf(path)
    return typeof scope === 'boolean' ? scope : claims.folders.has(scope)
  }

  #optionalAround = memoize((path) => this.#optional.filter((part) => covers(part, path)))

  /**
   * A folder does not bring its optional parts.
   * @param {string} input
   * @param {string} path
   */
  #lists(input, path) {
    return covers(input, path) && this.#optionalAround(path).every((part) => covers(part, input))
  }

  #listed = memoize((input) =>
    this.files.filter((file) => this.#lists(input, file) && !TEST.test(file) && !file.endsWith('.md')),
  )

  #claimsOf = memoize((test) => {
    const inputs = rowOf(test)?.inputs ?? SETS.get('@unit') ?? []
    const starts = [test, ...[test, ...inputs].flatMap(this.#listed)]
    const files = this.#graph.reach(starts, (file) => this.#optionalAround(file).length > 0)
    const folders = new Set([...files].filter((file) => MODULE.test(file)).flatMap(this.#foldersAround))
    // A unit test is cheap, and may read any file of its workspace.
    const own = rowOf(test) === undefined ? this.#workspaces.filter((folder) => covers(folder, test)) : []
    return { inputs: [...inputs, ...own], files, folders, text: MODULE.test(test) ? read(test) : '' }
  })

  #foldersAround = memoize(foldersAround)

  /** For whom a path counts besides those who claim it: everybody, nobody, or the tests that run code of a folder. */
  #scopeOf = memoize((path) => {
    if (isInSet('@checks', path)) return false
    if (isInSet('@all', path)) return true
    const claims = ROWS.map(({ file }) => this.#claimsOf(file))
    const isClaimed = claims.some(({ files }) => files.has(path))
    const workspace = this.#workspaces.find((folder) => covers(folder, path))
    if (workspace === undefined) return !isClaimed
    if (isClaimed && (MODULE.test(path) || this.#optionalAround(path).length > 0)) return false
    // C++, data and manifests are not imported. They belong to the nearest code.
    return (
      foldersAround(path).find((folder) => folder === workspace || claims.some(({ folders }) => folders.has(folder))) ??
      true
    )
  })
}
