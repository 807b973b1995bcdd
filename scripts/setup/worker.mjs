// SPDX-License-Identifier: Apache-2.0
// Provides the mediasoup worker: one tested binary per version, recipe and platform in the cache, and a link where
// mediasoup looks for it. A binary that fails its DTLS test never gets into the cache.

import { createHash } from 'node:crypto'
import { mkdir, readFile, readlink, rename, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { arch } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { plainEnvironment, run } from './command.mjs'
import { SetupError } from './errors.mjs'
import { explainNeeds, missingNeeds, modulesOf, needs, versionsOf } from './needs.mjs'
import { cacheRoot, hashOf, pinnedNode, ownProgram, readIfThere, root, stampFolder } from './paths.mjs'
import { duration, Progress } from './progress.mjs'
import { thisSystem } from './system.mjs'
import { broughtWorker } from './worker-brought.mjs'
import { aboutWorker, binaryIn, checksum, fillFolder, isDue, postpone } from './worker-cache.mjs'
import { downloadWorker } from './worker-download.mjs'
import { buildWorker, neededPatches, recipeFolder, sharedHeader } from './worker-recipe.mjs'

const packageFolder = join(root, 'node_modules', 'mediasoup')
/** Where mediasoup looks for its worker when nothing else is said. */
export const expectedBinary = join(packageFolder, 'worker', 'out', 'Release', 'mediasoup-worker')
const ownStamp = join(stampFolder, 'own-worker')

async function mediasoupVersion() {
  return JSON.parse(await readFile(join(packageFolder, 'package.json'), 'utf8')).version
}

/** What a build of the worker depends on, of this machine. */
function toolsState() {
  return `${versionsOf(modulesOf(needs.worker))}; missing: ${missingNeeds(needs.worker)
    .map(([, name]) => name)
    .join()}\n`
}

/** Holds the `toolsState` with which our build has failed. */
function failureMark(own) {
  return `${own}.failed`
}

/** Only who wants to play takes upstream's: what is tested, measured and put into images is our own build. */
function mayTakeUpstream(goal) {
  return ['start', 'moonlight', 'relay'].includes(goal) && !process.env.MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD
}

/** The cache's folder for a worker that is built from these parts of the recipe. */
async function folderOf(parts, ending = '') {
  const { release, isDebian } = thisSystem()
  // Other systems have few static libraries, so there a new version needs a new worker.
  const system = isDebian
    ? release
    : `${release}-${createHash('sha256').update(toolsState()).digest('hex').slice(0, 8)}`
  const files = parts.map((part) => resolve(recipeFolder, part))
  const programs = ['worker-recipe.mjs', 'worker-units.mjs'].map((name) => join(root, 'scripts', 'setup', name))
  const recipe = await hashOf([...files, ...programs])
  const key = `${await mediasoupVersion()}-${recipe.slice(0, 12)}-${system}-${arch()}${ending}`
  return join(cacheRoot(), 'mediasoup-worker', key)
}

/** The cache's folder for the worker that this clone builds. */
async function ownFolder() {
  return await folderOf(['overlay', sharedHeader, 'patches', 'subprojects'])
}

/** The cache's folder for upstream's own build. */
async function prebuiltFolder() {
  return join(cacheRoot(), 'mediasoup-worker', `${await mediasoupVersion()}-upstream-${arch()}`)
}

/** Completes a DTLS handshake with the worker and passes RTP through it; about half a second. */
async function smoke(binary) {
  const env = plainEnvironment({ MEDIASOUP_WORKER_BIN: binary })
  // Where tests run the set-up, node:test would take this one for a part of itself and skip it.
  delete env.NODE_TEST_CONTEXT
  const args = ['--test', '--test-reporter=tap', ...ownProgram('relay/test/worker-smoke.test')]
  const options = { cwd: root, log: 'worker', timeoutMs: 60_000, env }
  const output = await run(pinnedNode, args, options).catch(({ tail, log }) => {
    throw new SetupError(`the mediasoup worker ${binary} fails its DTLS test`, { tail, log })
  })
  if (!/^# pass 1$/m.test(output)) throw new SetupError('the DTLS test of the worker did not run', { tail: output })
}

/** Identifies a worker that the user brought: a rebuilt one is tested again. */
async function identity(binary) {
  const { size, mtimeMs } = await stat(binary).catch((cause) => {
    throw new SetupError(`MEDIASOUP_WORKER_BIN names ${binary}, which cannot be read: ${cause.message}`, {
      whatToDo: "Correct the variable, or unset it to use the project's own worker.",
    })
  })
  return `${binary} ${size} ${mtimeMs}\n`
}

/** Folders of the cache whose worker serves a goal, the best one first. */
export async function foldersFor(goal) {
  const own = await ownFolder()
  const failure = mayTakeUpstream(goal) ? await readIfThere(failureMark(own)) : undefined
  return failure !== undefined && failure === toolsState() ? [own, await prebuiltFolder()] : [own]
}

/** A worker of another system would not run in Debian's image. */
export function isBuiltInImage() {
  return !thisSystem().isDebian && !process.env.MEDIASOUP_WORKER_BIN
}

/**
 * Whether a cached worker that serves the goal is whole, tested, and linked to where mediasoup looks for it.
 * @param {import('./steps.mjs').Goal} goal
 */
export async function workerIsReady(goal) {
  if (goal === 'images' && isBuiltInImage()) return true
  const own = process.env.MEDIASOUP_WORKER_BIN
  if (own) return (await readIfThere(ownStamp)) === (await identity(own))
  const folder = dirname(await readlink(expectedBinary).catch(() => ''))
  if (!(await foldersFor(goal)).includes(folder)) return false
  const about = await aboutWorker(folder)
  return about !== undefined && !isDue(about)
}

/** Whether a cached worker still works: the system's libraries may have changed since it was made. */
async function stillWorks(folder, progress) {
  progress.update('testing a DTLS handshake')
  return await smoke(binaryIn(folder)).then(
    () => true,
    ({ message }) => {
      progress.note(`${message}; it is made anew`)
      return false
    },
  )
}

async function download(folder, progress) {
  await fillFolder(folder, async (making) => {
    // Little is lost where this was interrupted.
    await rm(making, { recursive: true, force: true })
    const made = await downloadWorker(await mediasoupVersion(), making, progress)
    progress.update('testing a DTLS handshake')
    await smoke(made.binary)
    return { origin: 'prebuilt', srtp: 'openssl', ...made }
  })
}

async function build(folder, progress, options) {
  const startedMs = Date.now()
  await fillFolder(folder, async (making) => {
    const made = await buildWorker(making, progress, options)
    progress.update('testing a DTLS handshake')
    await smoke(made.binary)
    // Only Debian's source of libsrtp is fetched, so elsewhere there is no better one to wait for.
    const srtp = thisSystem().isDebian ? made.srtp : 'system'
    return { origin: 'built', ...made, srtp, took: duration(Date.now() - startedMs) }
  })
}

/** Takes the worker that a release brought; false where there is none that works here. */
async function takeBrought(folder, progress) {
  try {
    const binary = await broughtWorker()
    if (binary === undefined) return false
    progress.update('testing a DTLS handshake')
    await smoke(binary)
    await fillFolder(folder, async () => ({ binary, origin: 'built', srtp: 'openssl' }))
    return true
  } catch ({ message }) {
    progress.note(`the worker that was installed with nestri is not usable here (${message})`)
    return false
  }
}

/** Makes a worker for the goal, and returns its folder. Upstream's is the last resort. */
async function obtain(goal, progress) {
  const own = await ownFolder()
  if (await takeBrought(own, progress)) return own
  try {
    const missing = missingNeeds(needs.worker)
    if (missing.length > 0) throw new SetupError(explainNeeds(missing).problem, explainNeeds(missing))
    return await compile(own, progress)
  } catch (error) {
    if (!mayTakeUpstream(goal)) throw error
    const upstream = await prebuiltFolder()
    if ((await aboutWorker(upstream)) === undefined)
      await download(upstream, progress).catch(() => {
        throw error
      })
    await writeFile(failureMark(own), toolsState())
    progress.note(`our media worker cannot be built: ${error.message}`)
    progress.note(
      "using upstream's media worker: it has no H.265, adapts slowly to a congested connection and needs more CPU time",
    )
    progress.note('MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD=1 tries ours again, and says what it lacks')
    return upstream
  }
}

async function compile(own, progress) {
  const secondBest = await aboutWorker(own)
  if (secondBest === undefined || !isDue(secondBest)) {
    await build(own, progress)
    return own
  }
  try {
    await build(own, progress, { onlyFast: true })
  } catch (error) {
    progress.note(`there is still no worker with OpenSSL's ciphers (${error.message}); the slower one stays for now`)
    await postpone(own, secondBest)
  }
  return own
}

/** Finds a worker for the goal in the cache, or makes one; returns its folder. */
async function findOrMake(goal, progress) {
  const folders = await foldersFor(goal)
  for (const folder of folders) {
    const about = await aboutWorker(folder)
    if (about !== undefined && !isDue(about) && (await stillWorks(folder, progress))) return folder
  }
  return await obtain(goal, progress)
}

/**
 * Provides the worker.
 * @param {import('./steps.mjs').Goal} goal
 * @param {import('./progress.mjs').Progress} progress
 */
export async function provideWorker(goal, progress) {
  const own = process.env.MEDIASOUP_WORKER_BIN
  if (own) {
    progress.update(`testing a DTLS handshake with ${own}`)
    await smoke(own)
    await mkdir(stampFolder, { recursive: true })
    await writeFile(ownStamp, await identity(own))
    return
  }
  const folder = await findOrMake(goal, progress)
  await mkdir(dirname(expectedBinary), { recursive: true })
  // Replaced in one step: a relay that starts right now finds the old one or the new one.
  await rm(`${expectedBinary}.new`, { force: true })
  await symlink(binaryIn(folder), `${expectedBinary}.new`)
  await rename(`${expectedBinary}.new`, expectedBinary)
}

/**
 * The worker that images carry: our own build, whatever `npm start` runs, or the one that the user brings.
 * @returns {Promise<{binary: string, about: {origin: 'built' | 'brought', mediasoup?: string, srtp?: string, sha256: string}}>}
 * @throws {SetupError} where it has not been built
 */
export async function workerForImages() {
  const brought = process.env.MEDIASOUP_WORKER_BIN
  if (brought) return { binary: brought, about: { origin: 'brought', sha256: await checksum(brought) } }
  const folder = await ownFolder()
  const about = await aboutWorker(folder)
  if (about === undefined) {
    throw new SetupError('the mediasoup worker for images has not been built', {
      whatToDo: 'Run npm run setup -- --for images, or name your own worker in MEDIASOUP_WORKER_BIN.',
    })
  }
  const { origin, srtp, sha256 } = about
  return { binary: binaryIn(folder), about: { origin, mediasoup: await mediasoupVersion(), srtp, sha256 } }
}

/**
 * A worker without our changes: upstream's own build where it was downloaded, else its source built by our recipe.
 * @param {{mayBuild: boolean}} options `mayBuild`: whether it may take the minutes that a build needs
 * @returns {Promise<string | undefined>} the binary; undefined = there is none yet
 */
export async function upstreamWorker({ mayBuild }) {
  const own = await folderOf(['subprojects', ...neededPatches.map((name) => join('patches', name))], '-unchanged')
  for (const folder of [await prebuiltFolder(), own]) if (await aboutWorker(folder)) return binaryIn(folder)
  if (!mayBuild) return undefined
  const progress = new Progress()
  progress.start('mediasoup worker without our changes')
  await build(own, progress, { asUpstream: true }).finally(() => progress.end('ended'))
  return binaryIn(own)
}
