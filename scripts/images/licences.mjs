// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The licence notices that images, Debian packages and the worker's npm package carry for their binaries. Debian's and
// npm's packages bring their own notices, and Vite writes those of the page.

import { existsSync, readdirSync } from 'node:fs'
import { chmod, copyFile, mkdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { SetupError } from '../setup/errors.mjs'
import { root } from '../setup/paths.mjs'

/** @typedef {Record<string, string>} Licences the source file of each notice, by the name that it is installed under */

/** Where images and Debian packages have the notices. */
export const LICENCES_FOLDER = '/usr/share/doc/nestri/licences'
/** Debian's packages that are linked statically into the worker. */
export const LINKED = ['libflatbuffers-dev', 'libsrtp2-dev', 'libuv1-dev']

const OURS = { nestri: join(root, 'LICENSE') }
const MEDIASOUP = join(root, 'node_modules/mediasoup')
const NOTICE = /^(deps|include|src)\/.*\/(LICENSE|PATENTS|README_BASE64_UTILS)$/

/**
 * The notices of our programs, of Node, and of the headers that our addons are compiled with.
 * @type {Licences}
 */
export const PROGRAM_LICENCES = {
  ...OURS,
  node: join(root, `node_modules/node-linux-${process.arch}/LICENSE`),
  'node-addon-api': join(root, 'node_modules/node-addon-api/LICENSE.md'),
}

/**
 * The notices of the media worker. Those in mediasoup's source are searched for, because they move between versions.
 * @returns {Licences}
 */
export function workerLicences() {
  const source = join(MEDIASOUP, 'worker')
  const inSource = readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((path) => NOTICE.test(path))
    .map(
      (path) =>
        /** @type {const} */ ([
          `mediasoup-${basename(dirname(path))}-${basename(path)}`.toLowerCase(),
          join(source, path),
        ]),
    )
  // A worker that the user brings was not linked with this machine's packages, which may be absent.
  const linked = LINKED.map((name) => /** @type {const} */ ([name, `/usr/share/doc/${name}/copyright`])).filter(
    ([, file]) => !process.env['MEDIASOUP_WORKER_BIN'] || existsSync(file),
  )
  return { ...OURS, mediasoup: join(MEDIASOUP, 'LICENSE'), ...Object.fromEntries([...inSource, ...linked]) }
}

/**
 * Copies notices into a folder, readable by everybody.
 * @param {Licences} licences
 * @param {string} folder
 * @throws {SetupError} if one is missing
 */
export async function copyLicences(licences, folder) {
  await mkdir(folder, { recursive: true })
  for (const [name, file] of Object.entries(licences)) {
    await copyFile(file, join(folder, name)).catch((/** @type {Error} */ cause) => {
      throw new SetupError(`the licence notice of ${name} cannot be copied: ${cause.message}`, {
        whatToDo: `Install ${name} again.`,
      })
    })
    await chmod(join(folder, name), 0o644)
  }
}
