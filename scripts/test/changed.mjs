// SPDX-License-Identifier: Apache-2.0
// Finds the tests that a change can affect. A test depends on its workspace, on the workspaces that this one imports, and on
// what USES lists for its folder.

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { root } from '../setup/paths.mjs'

const ROOM = ['streamer', 'relay', 'web']
const MANIFESTS = ['charts', 'crds', 'examples']
/** What the tests of a folder start or read without importing it. The first folder that contains the test counts. */
const USES = [
  // One of them decodes our x264's slices with the window's decoder.
  ['streamer/native/tests', ['view']],
  ['streamer/test', ['relay', 'images']],
  ['relay/test/runner-renditions.test.ts', ['streamer']],
  ['relay/test', ['web', 'charts', 'e2e/released']],
  ['operator/test', ['relay', 'e2e/released', ...MANIFESTS]],
  ['local/test', [...ROOM, 'view', 'gateway', 'e2e/released', ...MANIFESTS]],
  ['e2e/local', [...ROOM, 'local', 'view', 'crds', 'examples']],
  ['e2e/sandbox', [...ROOM, 'local', 'crds']],
  ['e2e/moonlight', [...ROOM, 'local', 'gateway', 'crds', 'examples']],
  ['e2e/friends', [...ROOM, 'local', 'gateway', 'crds', 'examples']],
  ['e2e/library', [...ROOM, 'local', 'view', 'crds', 'examples']],
  ['e2e/gpu', [...ROOM, 'local', 'gateway', 'crds', 'examples']],
  ['e2e/gpu-machine', [...ROOM, 'view', 'images']],
  ['e2e/cluster', [...ROOM, 'operator', 'images', ...MANIFESTS]],
  ['e2e/nodes', [...ROOM, 'operator', 'images', ...MANIFESTS]],
  ['e2e', ['operator', ...MANIFESTS]],
  ['tools/deploy/test', MANIFESTS],
  ['images', [...ROOM, 'operator', 'images']],
]
/** Unit tests that look at the whole repository. */
const SEES_ALL = /^(scripts|e2e\/released)\//
/** Data that unit tests of several workspaces read. */
const READ_BY_UNITS = [...MANIFESTS, 'e2e/released']
/** What every test is built or started with. */
const AFFECTS_ALL = /^(package(-lock)?\.json|tsconfig\.base\.json|\.npmrc|scripts\/)/
const TEST = /\.test\.(ts|mjs)$/

const isIn = (path, folder) => path === folder || path.startsWith(`${folder}/`)
const readJson = (path) => JSON.parse(readFileSync(join(root, path), 'utf8'))

/** @returns {Map<string, string[]>} the folders of the workspaces that each workspace imports */
function workspaceGraph() {
  const manifests = readJson('package.json').workspaces.map((folder) => [folder, readJson(`${folder}/package.json`)])
  const folders = new Map(manifests.map(([folder, { name }]) => [name, folder]))
  const importsOf = ({ dependencies, devDependencies }) =>
    Object.keys({ ...dependencies, ...devDependencies }).flatMap((name) => folders.get(name) ?? [])
  return new Map(manifests.map(([folder, manifest]) => [folder, importsOf(manifest)]))
}

/** The folders whose sources a test depends on. */
function foldersOf(test, graph) {
  const own = [...graph.keys()].filter((folder) => isIn(test, folder))
  const uses = USES.find(([folder]) => isIn(test, folder))?.[1] ?? (test.includes('/src/') ? READ_BY_UNITS : [])
  const folders = new Set([...own, ...uses])
  // A Set also visits what is added during the loop.
  for (const folder of folders) for (const imported of graph.get(folder) ?? []) folders.add(imported)
  return [...folders]
}

/** Whether a test names a document. Some tests run the examples of the manual. */
function reads(test, document) {
  return TEST.test(test) && readFileSync(join(root, test), 'utf8').includes(basename(document))
}

/**
 * Returns a function that says whether changes to these files can affect a test.
 * @param {readonly string[]} changed paths from the root
 * @returns {(test: string) => boolean} takes a test file, or a folder that a phase covers
 */
export function affectedBy(changed) {
  const graph = workspaceGraph()
  return (test) => {
    const folders = foldersOf(test, graph)
    return changed.some((path) => {
      if (TEST.test(path)) return path === test
      if (SEES_ALL.test(test) && TEST.test(test)) return true
      if (path.endsWith('.md')) return reads(test, path)
      // Helpers of tests are not part of a workspace's program.
      const helpers = /^(?!scripts).*\/tests?(?=\/)/.exec(dirname(path).concat('/'))?.[0]
      if (helpers !== undefined) return isIn(test, helpers)
      return AFFECTS_ALL.test(path) || folders.some((folder) => isIn(path, folder))
    })
  }
}

/**
 * `changedSince` for a command's `--changed [REV]`.
 * @param {string | undefined} revision
 * @param {(problem: string) => never} wrong reports a mistake in the command line and exits
 * @returns {string[]}
 */
export function changedOrExit(revision, wrong) {
  try {
    return changedSince(revision)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    return wrong(error.message)
  }
}

/**
 * The files that differ from where HEAD branched off `revision`, including uncommitted and new ones.
 * @param {string} [revision] default: origin/main, or main if there is no such remote
 * @param {string} [clone]
 * @returns {string[]}
 * @throws {RangeError} if git does not know the revision
 */
export function changedSince(revision, clone = root) {
  const git = (...args) =>
    execFileSync('git', ['-c', 'safe.directory=*', ...args], { cwd: clone, encoding: 'utf8', stdio: 'pipe' })
  const baseOf = (name) => {
    try {
      return [git('merge-base', '--end-of-options', name, 'HEAD').trim()]
    } catch {
      return []
    }
  }
  if (!existsSync(join(clone, '.git'))) throw new RangeError('--changed needs a git clone')
  const names = revision === undefined ? ['origin/main', 'main'] : [revision]
  const [base] = names.flatMap(baseOf)
  if (base === undefined) throw new RangeError(`git does not know the revision "${names.at(-1)}"`)
  // A moved file changes the place that it left, too.
  const tracked = git('diff', '--name-only', '--no-renames', '-z', base)
  return `${tracked}${git('ls-files', '-z', '--others', '--exclude-standard')}`.split('\0').filter(Boolean)
}
