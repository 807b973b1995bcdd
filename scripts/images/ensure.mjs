// SPDX-License-Identifier: Apache-2.0
// Makes container images and their archives. What was made from the same files is not made again: an image is known by the
// hash of its context and of what it is built on.

import { mkdir, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { lockSetup } from '../setup/lock.mjs'
import { cacheRoot, readIfThere, root } from '../setup/paths.mjs'
import { Progress } from '../setup/progress.mjs'
import { isBuiltInImage } from '../setup/worker.mjs'
import { hostRelease, localBase, provideImagePackages, registryBase } from './base.mjs'
import { imageNamed, lineage } from './catalog.mjs'
import { compile } from './compile.mjs'
import { contextHash, makeContext } from './context.mjs'
import {
  buildImage,
  buildStatus,
  hasImage,
  loadImage,
  openEngine,
  removeOldBuilds,
  saveImage,
  tagImage,
} from './engine.mjs'
import { workerPackages } from './worker-packages.mjs'

/** Archives of one image that are kept: clones of different states may share the cache. */
const KEPT_ARCHIVES = 2

/**
 * @typedef {object} MadeImage
 * @property {string} name
 * @property {string} ref its name in the archive, e.g. `localhost/nestri/relay:0.1.0`
 * @property {string} archive a docker-archive
 * @property {string} hash of everything that it was made from
 * @property {number} sizeBytes of the archive: the layers, not compressed
 * @property {number} tookMs how long it took now
 * @property {boolean} isCached whether it was there already
 */

/**
 * @typedef {object} Options
 * @property {string} [engine] docker, podman or buildah; else the first one that works
 * @property {'registry' | 'local'} [base] where base images come from; else a registry, and debootstrap with buildah
 * @property {boolean} [fresh] builds again, with the newest Debian packages
 * @property {Record<string, string>} [args] further build arguments
 * @property {Progress} [progress]
 */

/**
 * Makes the images of these names and their archives.
 * @param {readonly string[]} names
 * @param {Options} [options]
 * @returns {Promise<MadeImage[]>} in the order of `names`
 * @throws {import('../setup/errors.mjs').SetupError} with the builder's last lines
 * @throws {RangeError} where there is no image of a name
 */
export async function ensureImages(names, options = {}) {
  const workshop = await openWorkshop(names, options)
  try {
    const made = []
    for (const name of names) made.push(await ensureArchive(workshop, imageNamed(name)))
    return made
  } finally {
    await workshop.close()
  }
}

/**
 * An engine, the lock on it, and what is shared by the images of one run.
 * @param {readonly string[]} names
 * @param {Options} options
 */
export async function openWorkshop(names, options) {
  const progress = options.progress ?? new Progress()
  const all = [...new Set(names.flatMap((name) => lineage(name)))]
  const folder = join(cacheRoot(), 'images')
  await mkdir(folder, { recursive: true })
  const lock = await lockSetup(join(folder, 'lock'), () =>
    progress.note('another build of images is at work; waiting for it'),
  )
  try {
    const engine = await provideEngine(options.engine, progress)
    await compile(all.flatMap(({ workspace }) => workspace ?? []))
    const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))
    const base = options.base ?? engine.base
    return {
      ...options,
      progress,
      engine,
      base,
      version,
      folder,
      known: new Map(),
      close: async () => await lock.release(),
    }
  } catch (error) {
    await lock.release()
    throw error
  }
}

/** The engine that is wanted or there; as root, buildah is installed where nothing else is. */
async function provideEngine(wanted, progress) {
  try {
    return await openEngine(wanted)
  } catch (error) {
    if ((wanted ?? 'buildah') !== 'buildah' || process.getuid() !== 0) throw error
    await provideImagePackages(progress)
    return await openEngine('buildah')
  }
}

/** The context of an image and its hash; made once in a run. */
async function prepare(workshop, image) {
  const known = workshop.known.get(image.name)
  if (known !== undefined) return known
  const context = join(root, 'build', 'images', image.name)
  await makeContext(image, context)
  const { version, base, args: given = {} } = workshop
  const args = { VERSION: version, ...given }
  const below = []
  if (image.parent === undefined) {
    const release = image.release === 'host' ? hostRelease() : image.release
    below.push(base, release)
    if (image.parts?.includes('worker') && !isBuiltInImage()) args.WORKER_PACKAGES = await workerPackages(context)
  } else {
    below.push((await prepare(workshop, imageNamed(image.parent))).hash)
  }
  for (const name of image.takes ?? [])
    args[`TAKES_${name.toUpperCase()}`] = (await prepare(workshop, imageNamed(name))).exact
  const hash = await contextHash(context, [...below, JSON.stringify(args)])
  const repository = `localhost/nestri/${image.name}`
  const prepared = { context, args, hash, ref: `${repository}:${version}`, exact: `${repository}:${hash}`, repository }
  workshop.known.set(image.name, prepared)
  return prepared
}

function archiveOf(workshop, image, hash) {
  return join(workshop.folder, `${image.name}-${hash}.tar`)
}

/** Makes the engine have the image, and returns what it is known by. */
export async function ensureImage(workshop, image) {
  const prepared = await prepare(workshop, image)
  const { engine, progress } = workshop
  const { hash, ref, exact } = prepared
  const log = `image-${image.name}`
  const archive = archiveOf(workshop, image, hash)
  if (workshop.fresh !== true || workshop.known.get(image.name).isFresh) {
    if (!(await hasImage(engine, exact)) && existsSync(archive)) {
      await loadImage(engine, archive, log)
      await tagImage(engine, ref, exact)
    }
    if (await hasImage(engine, exact)) {
      await tagImage(engine, exact, ref)
      return prepared
    }
  }
  const from = await baseOf(workshop, image)
  for (const name of image.takes ?? []) await ensureImage(workshop, imageNamed(name))
  progress.start(`image ${image.name}`)
  try {
    await buildImage(engine, {
      context: prepared.context,
      tags: [exact, ref],
      args: { ...prepared.args, ...(from === undefined ? {} : { BASE: from }) },
      log,
      fresh: workshop.fresh === true,
      onLine: (line) => {
        const status = buildStatus(line)
        if (status !== undefined) progress.update(status)
      },
    })
  } catch (error) {
    progress.end('failed')
    throw error
  }
  progress.end('built')
  prepared.isFresh = true
  await removeOldBuilds(engine, prepared.repository, hash)
  return prepared
}

async function baseOf(workshop, image) {
  if (image.parent !== undefined) return (await ensureImage(workshop, imageNamed(image.parent))).exact
  return await debianBase(workshop, image.release === 'host' ? hostRelease() : image.release)
}

/**
 * The base image of a Debian release, from a registry or made here.
 * @returns {Promise<string>}
 */
export async function debianBase(workshop, release) {
  if (workshop.base === 'registry') return registryBase(release)
  await provideImagePackages(workshop.progress)
  return await localBase(workshop.engine, release, workshop.progress)
}

async function ensureArchive(workshop, image) {
  const startedMs = Date.now()
  const prepared = await prepare(workshop, image)
  const { hash, ref } = prepared
  const archive = archiveOf(workshop, image, hash)
  const isCached =
    workshop.fresh !== true && (await readIfThere(`${archive}.whole`)) !== undefined && existsSync(archive)
  if (isCached) {
    // The newest ones are kept.
    await utimes(archive, new Date(), new Date())
    // People run the image by its name, which the engine may have lost or given to another build.
    if (workshop.engine.name !== 'buildah') await ensureImage(workshop, image)
  } else {
    await ensureImage(workshop, image)
    workshop.progress.start(`archive of ${image.name}`)
    await saveImage(workshop.engine, ref, archive, `image-${image.name}`)
    await writeFile(`${archive}.whole`, `${ref}\n`)
    workshop.progress.end('written')
    await removeOldArchives(workshop, image)
  }
  const { size: sizeBytes } = await stat(archive)
  return { name: image.name, ref, archive, hash, sizeBytes, tookMs: Date.now() - startedMs, isCached }
}

async function removeOldArchives({ folder }, { name }) {
  const pattern = new RegExp(`^${name}-[0-9a-f]{12}\\.tar$`)
  const archives = []
  for (const file of await readdir(folder)) {
    if (pattern.test(file)) archives.push({ file, mtimeMs: (await stat(join(folder, file))).mtimeMs })
  }
  archives.sort((a, b) => b.mtimeMs - a.mtimeMs)
  for (const { file } of archives.slice(KEPT_ARCHIVES)) {
    await rm(join(folder, file), { force: true })
    await rm(join(folder, `${file}.whole`), { force: true })
  }
}
