// SPDX-License-Identifier: Apache-2.0
// Makes container images and their archives. What was made from the same files is not made again: an image is known by the
// hash of its context and of what it is built on.

import { mkdir, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { lockSetup } from '../setup/lock.mjs'
import { cacheRoot, readIfThere, root } from '../setup/paths.mjs'
import { Progress } from '../setup/progress.mjs'
import { localBase, provideImagePackages, registryBase } from './base.mjs'
import { imageNamed, lineage } from './catalog.mjs'
import { compile } from './compile.mjs'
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
import { planImage } from './plan.mjs'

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
      planned: new Map(),
      built: new Set(),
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

function archiveOf(workshop, image, hash) {
  return join(workshop.folder, `${image.name}-${hash}.tar`)
}

/** Makes the engine have the image, and returns what it is known by. */
export async function ensureImage(workshop, image) {
  const { engine } = workshop
  const build = await planImage(workshop, image)
  const { hash, exact } = build
  const ref = refOf(workshop, image)
  const archive = archiveOf(workshop, image, hash)
  if (workshop.fresh !== true && existsSync(archive) && !(await hasImage(engine, exact))) {
    await loadImage(engine, archive, build.log)
    await tagImage(engine, ref, exact)
  }
  await ensureBuild(workshop, build)
  await tagImage(engine, exact, ref)
  return { hash, ref, exact }
}

function refOf({ version }, { name }) {
  return `localhost/nestri/${name}:${version}`
}

/**
 * Runs a build and those that it needs, unless the engine has their results.
 * @param {import('./plan.mjs').Build} build
 */
async function ensureBuild(workshop, build) {
  const { engine, progress, built } = workshop
  const { exact, base } = build
  const fresh = workshop.fresh === true
  if (built.has(exact) || (!fresh && (await hasImage(engine, exact)))) return
  const BASE = typeof base === 'string' ? await debianBase(workshop, base) : base.exact
  for (const other of [base, ...build.copies]) if (typeof other !== 'string') await ensureBuild(workshop, other)
  progress.start(build.title)
  try {
    const onLine = (line) => {
      const status = buildStatus(line)
      if (status !== undefined) progress.update(status)
    }
    await buildImage(engine, { ...build, tags: [exact], args: { ...build.args, BASE }, fresh, onLine })
  } catch (error) {
    progress.end('failed')
    throw error
  }
  progress.end('built')
  built.add(exact)
  await removeOldBuilds(engine, build.repository, build.hash)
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
  const { hash } = await planImage(workshop, image)
  const ref = refOf(workshop, image)
  const archive = archiveOf(workshop, image, hash)
  const isCached =
    workshop.fresh !== true && (await readIfThere(`${archive}.whole`)) !== undefined && existsSync(archive)
  if (isCached) {
    // The newest ones are kept.
    await utimes(archive, new Date(), new Date())
    // People run the image by its name, which the engine may have lost or given to another build.
    if (workshop.engine.name !== 'buildah') await ensureImage(workshop, image)
  } else {
    // People build their own images on the parents, by name. Each costs only its layer of code.
    for (const one of lineage(image.name)) await ensureImage(workshop, one)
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
