// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Splits an image into builds: its packages on those of its parent, native programs, and our code on top. Each build is
// named by a hash of its own inputs, so a change to our code reaches only the last one, whatever the builder has cached.

import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { root } from '../setup/paths.mjs'
import { isBuiltInImage } from '../setup/worker.mjs'
import { hostRelease } from './base.mjs'
import { imageNamed, lineage } from './catalog.mjs'
import { contextHash, copyCode, hasNativePrograms, makeContext, makeNativeContext, settle } from './context.mjs'
import { workerPackages } from './worker-packages.mjs'

const CONTEXTS = join(root, 'build', 'images')
const PACKAGES_FILE = 'packages.Containerfile'
const CODE_FILE = 'code.Containerfile'

/** @typedef {import('./catalog.mjs').Image} Image */

/**
 * One run of the builder.
 * @typedef {object} Build
 * @property {string} title
 * @property {string} log
 * @property {string} context
 * @property {string} file the Containerfile's name in the context
 * @property {Record<string, string>} args besides BASE
 * @property {Build | string} base another build, or a Debian release
 * @property {Build[]} copies builds that it takes files from
 * @property {string} repository
 * @property {string} hash
 * @property {string} exact the result's name: repository and hash
 */

/**
 * @typedef {object} Planner
 * @property {string} version
 * @property {string} base where Debian's images come from
 * @property {Record<string, string>} [args] the user's build arguments
 * @property {Map<string, Promise<Build>>} planned by name, so that a run makes each context once
 */

/**
 * Writes the contexts of an image's builds, and returns the last one. The workspaces must have been compiled.
 * @param {Planner} planner
 * @param {Image} image
 * @returns {Promise<Build>}
 */
export function planImage(planner, image) {
  return once(planner, image.name, async () => {
    const base = await planPackages(planner, image)
    const { context } = base
    const copies = []
    for (const one of lineage(image.name).filter(hasNativePrograms)) copies.push(await planNative(planner, one))
    const layers = codeLayers(copies, planner.version)
    await writeFile(join(context, CODE_FILE), `ARG BASE=${base.exact}\nFROM \${BASE}\n${layers}`)
    // For builds by hand.
    await writeFile(
      join(context, 'Containerfile'),
      `${await readFile(join(context, PACKAGES_FILE), 'utf8')}\n${layers}`,
    )
    const build = { title: `image ${image.name}`, log: `image-${image.name}`, context, file: CODE_FILE, base, copies }
    const inputs = [CODE_FILE, 'npm', 'code'].map((path) => join(context, path))
    return await named(planner, image.name, { ...build, args: {} }, await contextHash(inputs, []))
  })
}

/**
 * The last instructions of every image. What changes most often comes last.
 * @param {Build[]} natives
 * @param {string} version
 */
function codeLayers(natives, version) {
  return [
    'COPY npm/ /',
    ...natives.map(({ exact }) => `COPY --from=${exact} /out/ /`),
    'COPY code/ /',
    `ARG VERSION=${version}`,
    'LABEL org.opencontainers.image.version="${VERSION}"\n',
  ].join('\n')
}

/**
 * The build of the image's own Containerfile. Its context has our code too, which counts only as far as `runs` says.
 * @param {Planner} planner
 * @param {Image} image
 * @returns {Promise<Build>}
 */
function planPackages(planner, image) {
  const name = `${image.name}-packages`
  return once(planner, name, async () => {
    const context = join(CONTEXTS, image.name)
    await makeContext(image, context)
    await writeFile(join(context, PACKAGES_FILE), await readFile(join(context, 'Containerfile')))
    const ownFiles = await contextHash([context], [])
    const [code, npm] = [join(context, 'code'), join(context, 'npm')]
    await mkdir(npm)
    for (const one of lineage(image.name)) await copyCode(one, code, npm)
    await settle(context)
    /** @type {Record<string, string>} */
    const args = {}
    if (image.parts?.includes('worker') && !isBuiltInImage())
      args['WORKER_PACKAGES'] = await workerPackages((await planNative(planner, image)).context)
    const build = { title: `packages of ${image.name}`, log: `image-${image.name}`, context, file: PACKAGES_FILE, args }
    const ran = (image.runs ?? []).map((file) => join(code, 'opt', 'nestri', file))
    const base = await baseOf(planner, image)
    return await named(planner, name, { ...build, base, copies: [] }, await contextHash(ran, [ownFiles]))
  })
}

/**
 * @param {Planner} planner
 * @param {Image} image
 * @returns {Promise<Build>}
 */
function planNative(planner, image) {
  const name = `${image.name}-native`
  return once(planner, name, async () => {
    const context = join(CONTEXTS, name)
    await makeNativeContext(image, context)
    const build = { title: `native programs of ${image.name}`, log: `image-${name}`, context, file: 'Containerfile' }
    const base = await baseOf(planner, image)
    return await named(planner, name, { ...build, args: {}, base, copies: [] }, await contextHash([context], []))
  })
}

/**
 * @param {Planner} planner
 * @param {Image} image
 * @returns {Promise<Build | string>}
 */
async function baseOf(planner, { parent, release }) {
  if (parent !== undefined) return await planPackages(planner, imageNamed(parent))
  return release === undefined || release === 'host' ? hostRelease() : release
}

/**
 * Adds the user's arguments and the result's name. An argument changes the hash only if the Containerfile declares it.
 * @param {Planner} planner
 * @param {string} name
 * @param {Omit<Build, 'repository' | 'hash' | 'exact'>} build
 * @param {string} filesHash
 * @returns {Promise<Build>}
 */
async function named(planner, name, build, filesHash) {
  const args = { ...planner.args, ...build.args }
  const text = await readFile(join(build.context, build.file), 'utf8')
  const declared = [...text.matchAll(/^ARG (\w+)/gm)].map(([, arg = '']) => `${arg}=${args[arg]}`)
  const below = typeof build.base === 'string' ? [planner.base, build.base] : [build.base.hash]
  const hash = await contextHash([], [filesHash, ...below, ...declared])
  const repository = `localhost/nestri/${name}`
  return { ...build, args, repository, hash, exact: `${repository}:${hash}` }
}

/**
 * @param {Planner} planner
 * @param {string} name
 * @param {() => Promise<Build>} plan
 */
function once({ planned }, name, plan) {
  const build = planned.get(name) ?? plan()
  planned.set(name, build)
  return build
}
