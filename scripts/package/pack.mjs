// SPDX-License-Identifier: Apache-2.0
// Makes the npm package of the command `nestri` out of the clone.

import { cp, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { workerPackageName } from '../setup/worker-package.mjs'
import { setupOrExit } from '../setup.mjs'
import { run } from '../setup/command.mjs'
import { findNpm } from '../setup/npm.mjs'
import { pinnedNode, root } from '../setup/paths.mjs'
import { npmRepository } from './source.mjs'
import { makeTree } from './tree.mjs'

/** The root's package.json. */
export async function readManifest() {
  return JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))
}

/**
 * Makes what the package installs.
 * @param {Record<string, string>} [workers] SHA-256 of the media workers that have a package of their own, by processor
 */
export async function makeContents(workers) {
  await setupOrExit('start', { only: ['npm', 'node', 'viewer'] })
  await makeTree(join(root, 'build', 'app'), workers)
}

/** The package.json of the package: without the scripts of a clone, about which npm would warn everybody. */
function manifestOf(whole, workers) {
  const { scripts: _, workspaces: __, devDependencies: ___, ...manifest } = whole
  if (workers === undefined) return manifest
  const { private: ____, ...published } = manifest
  const names = Object.keys(workers).map((cpu) => [workerPackageName(manifest.name, cpu), manifest.version])
  return { repository: npmRepository(), ...published, optionalDependencies: Object.fromEntries(names) }
}

/**
 * Packs the command. With `workers` it is a package for a registry, which has theirs too.
 * @param {string} target folder for the file
 * @param {Record<string, string>} [workers] as for `makeContents`
 * @returns {Promise<string>} the file
 */
export async function packCommand(target, workers) {
  await makeContents(workers)
  const folder = join(root, 'build', 'package')
  await rm(folder, { recursive: true, force: true })
  const manifest = await readManifest()
  for (const path of [...manifest.files, 'README.md', 'LICENSE']) {
    await cp(join(root, path), join(folder, path), { recursive: true })
  }
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifestOf(manifest, workers), null, 2)}\n`)
  return await packFolder(folder, target)
}

/** What npm calls the file of a package. */
export function packageFile({ name, version }) {
  return `${name.replace(/^@/, '').replace('/', '-')}-${version}.tgz`
}

/**
 * Packs a folder as npm does.
 * @returns {Promise<string>} the file
 */
export async function packFolder(folder, target) {
  const pack = ['pack', '--pack-destination', target]
  await run(pinnedNode, [await findNpm(), ...pack], { cwd: folder, log: 'package', timeoutMs: 120_000 })
  return join(target, packageFile(JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'))))
}
