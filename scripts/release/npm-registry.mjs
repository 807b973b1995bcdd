// SPDX-License-Identifier: Apache-2.0
// The npm registry that the packages of a release go to, through npm, which finds credentials in its own settings.

import { run } from '../setup/command.mjs'
import { SetupError } from '../setup/errors.mjs'
import { findNpm } from '../setup/npm.mjs'
import { pinnedNode } from '../setup/paths.mjs'

const WITHIN_MS = 120_000

async function npm(args, options = {}) {
  return await run(pinnedNode, [await findNpm(), ...args], {
    log: 'release',
    timeoutMs: WITHIN_MS,
    title: 'npm',
    ...options,
  })
}

/** Whether the registry has a package in this version. */
async function has(url, { name, version }) {
  try {
    return (await npm(['view', `${name}@${version}`, 'version', '--registry', url])).trim() !== ''
  } catch (error) {
    if (/E404/.test(error.tail ?? '')) return false
    throw error
  }
}

/**
 * Finds out whether the registry answers and npm has credentials for it.
 * @param {string} url
 * @param {{name: string, version: string}} manifest of the command
 * @throws {SetupError}
 */
export async function checkNpmRegistry(url, manifest) {
  // Some registries do not answer who we are; without credentials npm does not even ask.
  const tail = await npm(['whoami', '--registry', url]).then(
    () => '',
    (error) => error.tail ?? '',
  )
  // With trusted publishing, npm gets its credentials only when it publishes.
  if (/ENEEDAUTH/.test(tail) && !process.env.ACTIONS_ID_TOKEN_REQUEST_URL) {
    throw new SetupError(`npm has no credentials for ${url}`, { whatToDo: `Log in: npm login --registry ${url}` })
  }
  await has(url, manifest)
}

/**
 * Publishes a package, unless the registry has its version.
 * @param {string} file
 * @returns {Promise<boolean>} whether it was published now
 */
export async function publishPackage(url, file) {
  const manifest = JSON.parse(await run('tar', ['-xzOf', file, 'package/package.json']))
  if (await has(url, manifest)) return false
  const tag = manifest.version.includes('-') ? 'next' : 'latest'
  await npm(['publish', file, '--registry', url, '--access', 'public', '--tag', tag, '--ignore-scripts'])
  return true
}
