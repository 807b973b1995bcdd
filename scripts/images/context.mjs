// SPDX-License-Identifier: Apache-2.0
// Makes the folder that an image is built from: its Containerfile and everything that it copies. Files get fixed times,
// so that equal contents are equal to the builder's cache.

import { createHash } from 'node:crypto'
import { chmod, copyFile, lutimes, mkdir, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { arch } from 'node:os'
import { basename, dirname, join, relative } from 'node:path'
import { run } from '../setup/command.mjs'
import { SetupError } from '../setup/errors.mjs'
import { cacheRoot, hashOf, root } from '../setup/paths.mjs'
import { hasProgram } from '../setup/system.mjs'
import { sharedHeader } from '../setup/worker-recipe.mjs'
import { isBuiltInImage, workerForImages } from '../setup/worker.mjs'
import { compiledSources } from './compile.mjs'
import { copyLicences, LICENCES_FOLDER, PROGRAM_LICENCES, workerLicences } from './licences.mjs'
import { closureOf, isUsed } from './packages.mjs'

const FIXED_TIME = new Date('2024-01-01T00:00:00Z')
/** The Containerfile in images/NAME that compiles the image's native programs into /out. */
const NATIVE_FILE = 'native.Containerfile'

/**
 * Starts the context of an image with what its own Containerfile copies. None of that changes with our code.
 * @param {import('./catalog.mjs').Image} image
 * @param {string} folder is emptied first
 */
export async function makeContext(image, folder) {
  await rm(folder, { recursive: true, force: true })
  await copyTree(join(root, 'images', image.name), folder, (path) => !path.startsWith('smoke.') && path !== NATIVE_FILE)
  if (image.parts?.includes('node')) await copyNode(join(folder, 'root'))
}

/**
 * Whether the image has native programs of its own.
 * @param {import('./catalog.mjs').Image} image
 */
export function hasNativePrograms(image) {
  return existsSync(join(root, 'images', image.name, NATIVE_FILE))
}

/**
 * Makes the context in which an image's native programs are compiled.
 * @param {import('./catalog.mjs').Image} image
 * @param {string} folder is emptied first
 */
export async function makeNativeContext(image, folder) {
  await rm(folder, { recursive: true, force: true })
  await copyOne(join(root, 'images', image.name, NATIVE_FILE), join(folder, 'Containerfile'))
  await copyNativeSources(image.parts ?? [], folder)
  await settle(folder)
}

/**
 * Adds what the native ones among `parts` are made from to a context.
 * @param {readonly string[]} parts
 * @param {string} folder
 */
export async function copyNativeSources(parts, folder) {
  if (parts.includes('worker')) await (isBuiltInImage() ? copyWorkerSource : copyWorker)(join(folder, 'worker'))
  if (parts.includes('native')) await copyNative('streamer/native', join(folder, 'native'))
  if (parts.includes('gateway-native')) await copyNative('gateway/native', join(folder, 'native'))
}

/**
 * Adds Node and the licence notices to a root file system.
 * @param {string} target
 */
export async function copyNode(target) {
  await copyOne(await strippedNode(), join(target, 'usr', 'local', 'bin', 'node'), 0o755)
  await copyLicences(PROGRAM_LICENCES, join(target, LICENCES_FOLDER))
}

/**
 * Adds an image's workspace, page and examples to a root file system, which several images can share.
 * @param {Pick<import('./catalog.mjs').Image, 'workspace' | 'without' | 'parts'>} image
 * @param {string} target
 * @param {string} [npmTarget] another root file system for the workspace's npm packages
 */
export async function copyCode({ workspace, without, parts = [] }, target, npmTarget = target) {
  const folder = join(target, 'opt', 'nestri')
  if (workspace !== undefined)
    await copyClosure(await closureOf(workspace, without), folder, join(npmTarget, 'opt', 'nestri'))
  const paths = [
    ...(parts.includes('viewer') ? ['web/dist'] : []),
    ...(parts.includes('rooms') ? ['crds', 'examples'] : []),
  ]
  for (const path of paths) await copyTree(join(root, path), join(folder, path), () => true)
}

/** What an addon is compiled from, laid out as in a clone. */
async function copyNative(addon, target) {
  for (const path of [addon, 'packages/native']) await copyTree(join(root, path), join(target, path), isNativeSource)
  for (const name of ['node-addon-api', 'node-api-headers']) {
    await copyTree(join(root, 'node_modules', name), join(target, 'node_modules', name), () => true)
  }
}

async function copyWorker(target) {
  const { binary, about } = await workerForImages()
  await copyOne(binary, join(target, 'bin', 'mediasoup-worker'), 0o755)
  await writeFile(join(target, 'bin', 'mediasoup-worker.json'), `${JSON.stringify(about, null, 2)}\n`)
  await copyLicences(workerLicences(), join(target, 'licences'))
}

/** What build-worker.mjs needs, laid out as in a clone. */
async function copyWorkerSource(target) {
  const isSource = (path) => !/^out\/|\.test\.mjs$/.test(path)
  for (const path of ['scripts/setup', 'relay/worker', 'node_modules/mediasoup/worker']) {
    await copyTree(join(root, path), join(target, path), isSource)
  }
  const files = [
    'LICENSE',
    'scripts/packages.mjs',
    'scripts/images/build-worker.mjs',
    'scripts/images/licences.mjs',
    'node_modules/mediasoup/LICENSE',
    'node_modules/mediasoup/package.json',
  ]
  for (const file of [...files, relative(root, sharedHeader)]) await copyOne(join(root, file), join(target, file))
  await copyOne(await strippedNode(), join(target, 'node'), 0o755)
}

/** Whether the addon is built from this file. Other files would only invalidate the builder's cache. */
function isNativeSource(path) {
  return /\.(cpp|h|build|sh|glsl|in)$/.test(path) && !/(^|\/)(build[^/]*|tests)\//.test(path)
}

/** A workspace, the workspaces that it imports, and their packages, as they lie in the clone. */
async function copyClosure({ workspaces, packages }, target, npmTarget) {
  for (const folder of workspaces) {
    await copyOne(join(root, folder, 'package.json'), join(target, folder, 'package.json'))
    await copyTree(compiledSources(folder), join(target, folder, 'dist', 'src'), (path) => !/\.test\.m?js$/.test(path))
    const link = join(target, 'node_modules', '@nestri', basename(folder))
    await mkdir(dirname(link), { recursive: true })
    await rm(link, { force: true })
    await symlink(join('..', '..', folder), link)
  }
  for (const path of packages) {
    const name = path.replace(/^.*node_modules\//, '')
    // Packages inside packages come by themselves where they are needed.
    const wanted = (file) => isUsed(name, file) && !file.startsWith('node_modules/')
    await copyTree(join(root, path), join(npmTarget, path), wanted)
  }
}

/** Node without its symbols, made once, where the machine has binutils. */
async function strippedNode() {
  const source = join(root, 'node_modules', `node-linux-${arch()}`, 'bin', 'node')
  if (!hasProgram('strip')) return source
  const { version } = JSON.parse(await readFile(join(dirname(source), '..', 'package.json'), 'utf8'))
  const file = join(cacheRoot(), 'images', `node-${version}-${arch()}`)
  if (!existsSync(file)) {
    await mkdir(dirname(file), { recursive: true })
    await run('strip', ['--strip-unneeded', '-o', `${file}.${process.pid}`, source])
    await run('mv', ['-f', `${file}.${process.pid}`, file])
  }
  return file
}

async function copyOne(source, target, mode = 0o644) {
  await mkdir(dirname(target), { recursive: true })
  await copyFile(source, target).catch((cause) => {
    throw new SetupError(`${relative(root, source)} is missing: ${cause.message}`, { cause })
  })
  await chmod(target, mode)
}

async function copyTree(source, target, wanted, inside = '') {
  const entries = await readdir(join(source, inside), { withFileTypes: true }).catch((cause) => {
    throw new SetupError(`${relative(root, source)} cannot be read: ${cause.message}`, { cause })
  })
  for (const entry of entries) {
    const path = inside === '' ? entry.name : `${inside}/${entry.name}`
    if (entry.isDirectory()) await copyTree(source, target, wanted, path)
    else if (wanted(path)) {
      const { mode } = await stat(join(source, path))
      await copyOne(join(source, path), join(target, path), mode & 0o111 ? 0o755 : 0o644)
    }
  }
}

/**
 * Gives folders one time and mode, and each file a time that follows from its content. With one time for all files,
 * BuildKit would keep its old copy of a file whose size has not changed.
 */
export async function settle(folder) {
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) await settle(path)
    const ageSeconds = entry.isFile()
      ? createHash('sha256')
          .update(await readFile(path))
          .digest()
          .readUIntBE(0, 3)
      : 0
    const time = new Date(FIXED_TIME.getTime() - ageSeconds * 1000)
    await lutimes(path, time, time)
  }
  await chmod(folder, 0o755)
  await lutimes(folder, FIXED_TIME, FIXED_TIME)
}

/**
 * A hash over files and folders of a context, and over what else a build depends on.
 * @param {string[]} paths
 * @param {string[]} others
 */
export async function contextHash(paths, others) {
  const hash = createHash('sha256')
  // Links are no files to `hashOf`; they follow from the files.
  for (const text of [...others, await hashOf(paths, ['@nestri'])]) hash.update(`${text}\0`)
  return hash.digest('hex').slice(0, 12)
}
