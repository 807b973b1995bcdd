// SPDX-License-Identifier: Apache-2.0
// Builds our mediasoup worker from the source in the npm package, against the distribution's libraries.
// relay/worker/README.md says what the build changes and why. What is done is marked, so that a build that was interrupted
// goes on where it ended.

import { cp, mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises'
import { availableParallelism, cpus } from 'node:os'
import { basename, join } from 'node:path'
import { fetchSource } from './apt.mjs'
import { run, withRetries } from './command.mjs'
import { SetupError } from './errors.mjs'
import { readIfThere, root } from './paths.mjs'
import { availableMib, thisSystem } from './system.mjs'
import { compileInUnits } from './worker-units.mjs'

/** Our own part of the build: subprojects that stand for downloads, and patches. */
export const recipeFolder = join(root, 'relay', 'worker')

/** A header of the overlay that the runner uses too. */
export const sharedHeader = join(root, 'packages', 'native', 'rtp', 'link_meter.h')

const upstreamFolder = join(root, 'node_modules', 'mediasoup', 'worker')
/** Without these patches upstream's source is not built with the distribution's libraries. */
export const neededPatches = [
  '01-openssl-3.patch',
  '02-meson-version.patch',
  '03-precompiled-header.patch',
  '11-standard-containers.patch',
]
const BUILD_WITHIN_MS = 30 * 60_000
const MIB = 1024 * 1024

/** What the compiler takes for the larger unit, and for the largest single file. */
const UNIT_MIB = 1400
const FILE_MIB = 850

/** Compilers that run at once: one per core, but no more than memory allows. */
function jobs(eachMib = FILE_MIB) {
  const cores = availableParallelism ? availableParallelism() : cpus().length
  return Math.max(1, Math.min(cores, Math.floor(availableMib() / eachMib)))
}

/** Does a part of the build in its folder, unless an earlier build has done it to its end. */
async function once(folder, work) {
  const mark = `${folder}.done`
  if ((await readIfThere(mark)) !== undefined) return
  await rm(folder, { recursive: true, force: true })
  await work()
  await writeFile(mark, '')
}

/**
 * Copies upstream's source, replaces its downloads by our subprojects, adds our files and applies our patches exactly.
 * `asUpstream` leaves out what changes the worker's work.
 */
async function prepareSource(source, asUpstream) {
  const left = ['out', 'scripts', 'subprojects'].map((part) => join(upstreamFolder, part))
  await cp(upstreamFolder, source, { recursive: true, filter: (path) => !left.includes(path) })
  await cp(join(recipeFolder, 'subprojects'), join(source, 'subprojects'), { recursive: true })
  if (!asUpstream) {
    await cp(join(recipeFolder, 'overlay'), source, { recursive: true })
    await cp(sharedHeader, join(source, 'include', basename(sharedHeader)))
  }
  const patches = (await readdir(join(recipeFolder, 'patches'))).filter((name) => name.endsWith('.patch')).sort()
  for (const name of asUpstream ? neededPatches : patches) {
    const input = join(recipeFolder, 'patches', name)
    const args = ['--strip=1', '--fuzz=0', '--forward', '--no-backup-if-mismatch', `--input=${input}`]
    await run('patch', args, { cwd: source, log: 'worker' }).catch((error) => {
      throw new SetupError(`relay/worker/patches/${name} does not fit this version of mediasoup`, {
        tail: error.tail,
        log: error.log,
        whatToDo: 'Read what the patch is for at its top, and adapt it or remove it.',
      })
    })
  }
}

/**
 * Builds libsrtp with OpenSSL from Debian's own source. Debian's binary is linked with NSS, which costs twice as much
 * CPU per packet in the suite that GStreamer uses.
 * @param {string} folder gets include/srtp2 and lib/libsrtp2.a
 */
async function buildSrtp(folder, progress) {
  progress.update('fetching the source of libsrtp')
  const onRetry = (error) => progress.note(`${error.message}; again`)
  const attempt = async () => {
    await rm(folder, { recursive: true, force: true })
    await mkdir(folder, { recursive: true })
    return await fetchSource('libsrtp2-dev', folder)
  }
  const source = await withRetries(attempt, onRetry, [2_000])
  progress.update('building libsrtp')
  const options = { cwd: source, log: 'worker', timeoutMs: 5 * 60_000, nice: true }
  await run('./configure', ['--enable-openssl', 'CFLAGS=-O2 -fPIC'], options)
  await run('make', ['libsrtp2.a', `-j${jobs()}`], options)
  // Its own `make install` cannot do with a space in a path.
  const headers = join(folder, 'include', 'srtp2')
  for (const from of ['include', join('crypto', 'include')]) await cp(join(source, from), headers, { recursive: true })
  await mkdir(join(folder, 'lib'))
  await cp(join(source, 'libsrtp2.a'), join(folder, 'lib', 'libsrtp2.a'))
}

/** Nobody reads them, and finding them takes time. */
const NO_WARNINGS = '-Dwarning_level=0'

/** A worker built on Debian goes into images and releases, whose libstdc++ may be older than this machine's compiler. */
const STATIC_RUNTIME = '-Dcpp_link_args=-static-libstdc++ -static-libgcc'

/** Upstream's target for all headers that flatc generates. */
const GENERATED_HEADERS = 'flatbuffers-generator'

/**
 * Builds the worker in `folder`, where an earlier build of the same may have been interrupted.
 * @param {string} folder
 * @param {import('./progress.mjs').Progress} progress
 * @param {{onlyFast?: boolean, asUpstream?: boolean}} [options] `onlyFast`: fail where libsrtp with OpenSSL cannot be had;
 *   `asUpstream`: without our changes
 * @returns {Promise<{binary: string, srtp: 'openssl' | 'nss'}>}
 */
export async function buildWorker(folder, progress, { onlyFast = false, asUpstream = false } = {}) {
  await mkdir(folder, { recursive: true })
  const srtpFolder = join(folder, 'srtp')
  const srtp = await once(srtpFolder, () => buildSrtp(srtpFolder, progress)).then(
    () => 'openssl',
    (error) => {
      if (onlyFast) throw error
      progress.note(`warning: libsrtp with OpenSSL cannot be built (${error.message}).`)
      progress.note("The distribution's is used, which takes twice the CPU per packet; the set-up tries again later.")
      return 'nss'
    },
  )
  const inUnits = availableMib() >= UNIT_MIB
  const binary = await compile(folder, progress, { srtp, asUpstream, inUnits }).catch((error) => {
    if (!(error instanceof SetupError) || !inUnits) throw error
    progress.note(`${error.message}; each file of the worker is compiled alone now, which takes longer`)
    return compile(folder, progress, { srtp, asUpstream, inUnits: false })
  })
  const { size } = await stat(binary)
  if (size < MIB) throw new SetupError(`the linked worker has only ${size} bytes`)
  return { binary, srtp }
}

/** Compiles the worker against the libsrtp in `folder`, or the distribution's, and returns the binary. */
async function compile(folder, progress, { srtp, asUpstream, inUnits }) {
  progress.update('preparing the source')
  const suffix = inUnits ? '' : '-by-file'
  const source = join(folder, `source${suffix}`)
  await once(source, async () => {
    await prepareSource(source, asUpstream)
    if (inUnits) await compileInUnits(source)
  })
  const options = { cwd: folder, log: 'worker', timeoutMs: BUILD_WITHIN_MS, nice: true }
  const output = join(folder, `output-${srtp}${suffix}`)
  const settings = ['--wrap-mode=nodownload', '--buildtype=release', '-Db_ndebug=true', NO_WARNINGS]
  if (thisSystem().isDebian) settings.push(STATIC_RUNTIME)
  if (srtp === 'openssl') settings.push(`-Dlibsrtp3:srtp2-prefix=${join(folder, 'srtp')}`)
  await once(output, () => run('meson', ['setup', output, source, ...settings], options))
  const onLine = (line) => {
    const count = /^\[(\d+\/\d+)\]/.exec(line)?.[1]
    if (count) progress.update(`compiling ${count}`)
  }
  // ninja reports a unit only when it is done.
  progress.update('compiling')
  const eachMib = inUnits ? UNIT_MIB : FILE_MIB
  // The precompiled header includes generated ones, which must exist before the compiler starts.
  await run('ninja', [GENERATED_HEADERS, '-C', output], options)
  await run('ninja', ['mediasoup-worker', '-C', output, `-j${jobs(eachMib)}`], { ...options, onLine })
  return join(output, 'mediasoup-worker')
}
