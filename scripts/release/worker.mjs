// SPDX-License-Identifier: Apache-2.0
// The npm package with our media worker for the processor of this machine: binary, what it is, licences.

import { cp, readFile, rm, writeFile } from 'node:fs/promises'
import { arch } from 'node:os'
import { join } from 'node:path'
import { copyLicences, LINKED, workerLicences } from '../images/licences.mjs'
import { workerPackageName } from '../setup/worker-package.mjs'
import { packFolder, readManifest } from '../package/pack.mjs'
import { npmRepository } from '../package/source.mjs'
import { debianRelease } from '../setup/apt.mjs'
import { run } from '../setup/command.mjs'
import { SetupError } from '../setup/errors.mjs'
import { root } from '../setup/paths.mjs'
import { workerForImages } from '../setup/worker.mjs'
import { obstacleOf, OLDEST_SYSTEM } from './portable.mjs'
import { debianComponent, npmPurl, sbomOf } from './sbom.mjs'

const MEDIASOUP = join('node_modules', 'mediasoup')

/**
 * The worker, where it runs on every system that the set-up is for.
 * @throws {SetupError} in one sentence
 */
async function portableWorker() {
  const { binary, about } = await workerForImages()
  if (about.origin !== 'built' || about.srtp !== 'openssl') {
    throw new SetupError('the media worker of this machine is not our own build with the ciphers of OpenSSL', {
      whatToDo: 'Unset MEDIASOUP_WORKER_BIN, and let npm run setup -- --for images reach the Debian sources.',
    })
  }
  const obstacle = await obstacleOf(binary)
  if (obstacle === undefined) return { binary, about }
  throw new SetupError(`the media worker of this machine needs ${obstacle}, which not every supported system has`, {
    whatToDo: `Make this part on ${OLDEST_SYSTEM}: what is built there runs on newer systems too.`,
  })
}

/** @returns {Promise<import('./sbom.mjs').Component[]>} */
async function linkedComponents() {
  const format = '${Package} ${Version} ${Architecture} ${source:Package}\n'
  const listed = await run('dpkg-query', ['--show', `--showformat=${format}`, ...LINKED])
  const distro = `debian-${debianRelease().version}`
  return listed
    .trim()
    .split('\n')
    .map((line) => {
      const [name, version, cpu, source] = line.split(' ')
      return debianComponent({ name, version, arch: cpu, source, distro })
    })
}

/**
 * Packs the worker.
 * @param {string} target folder for the package and its SBOM
 * @returns {Promise<string>} the package
 */
export async function packWorker(target) {
  const { binary, about } = await portableWorker()
  const command = await readManifest()
  const name = workerPackageName(command.name)
  const folder = join(root, 'build', 'worker-package')
  await rm(folder, { recursive: true, force: true })
  await copyLicences(workerLicences(), join(folder, 'licences'))
  await cp(binary, join(folder, 'mediasoup-worker'))
  const manifest = {
    name,
    version: command.version,
    description: `The media worker of ${command.name} for Linux on ${arch()}`,
    license: 'Apache-2.0 AND ISC AND BSD-3-Clause AND MIT',
    repository: npmRepository(),
    os: ['linux'],
    cpu: [arch()],
    libc: ['glibc'],
  }
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  await writeFile(join(folder, 'about.json'), `${JSON.stringify(about, null, 2)}\n`)
  const { version } = JSON.parse(await readFile(join(root, MEDIASOUP, 'package.json'), 'utf8'))
  const mediasoup = { type: 'library', name: 'mediasoup', version, purl: npmPurl('mediasoup', version) }
  const subject = { type: 'library', name, version: command.version, purl: npmPurl(name, command.version) }
  const sbom = sbomOf({ ...subject, hashes: [{ alg: 'SHA-256', content: about.sha256 }] }, [
    mediasoup,
    ...(await linkedComponents()),
  ])
  const file = await packFolder(folder, target)
  await writeFile(file.replace(/\.tgz$/, '.cdx.json'), sbom)
  return file
}
