// SPDX-License-Identifier: Apache-2.0
// Build folders of meson. Meson caches which libraries it found and missed, so a folder is configured again when the
// machine's packages change. Otherwise a program whose libraries came later would never be built.

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { arch } from 'node:os'
import { dirname, isAbsolute, join, normalize } from 'node:path'
import {
  isForBuilding,
  gatewayPackages,
  smallPackages,
  startPackages,
  testPackages,
  viewPackages,
} from '../packages.mjs'
import { missingPackages } from './apt.mjs'
import { plainEnvironment, run } from './command.mjs'
import { modulesOf, moonlightNeeds, needs, versionsOf } from './needs.mjs'
import { cacheRoot, readIfThere, root } from './paths.mjs'
import { hasApt, thisSystem } from './system.mjs'

const HEADERS = join(root, 'packages', 'native', 'webrtc-headers.sh')
/** Debian's names of the processors. */
const MULTIARCH = { x64: 'x86_64-linux-gnu', arm64: 'aarch64-linux-gnu' }
const STAMP = 'nestri-configured-on.json'

/**
 * What a build folder that is configured now will remember: where the sources lie, the system's release, the versions of
 * compiler and libraries, and which packages it cannot find.
 * @param {string} source
 * @param {Record<string, string>[]} [lists] of the packages that it looks for
 * @returns {Promise<string>}
 */
export async function surroundings(source, lists = [startPackages, smallPackages, testPackages]) {
  const { release } = thisSystem()
  const isWindow = lists.includes(viewPackages)
  const further = lists.includes(gatewayPackages) ? modulesOf(moonlightNeeds) : ['x264']
  const versions = versionsOf(
    isWindow ? ['gstreamer-1.0', 'libcrypto', 'sdl2', 'pangocairo'] : [...modulesOf(needs.addon), ...further],
  )
  const listed = lists.flatMap((list) => Object.keys(list)).filter(isForBuilding)
  // Whoever brings the packages himself may have no dpkg.
  const missing = process.env.NESTRI_SKIP_PACKAGES || !hasApt() ? [] : missingPackages(listed)
  return `${JSON.stringify({ source, release, versions, missing }, null, 2)}\n`
}

/**
 * Whether a build folder was configured on the machine as it is now.
 * @param {string} build
 * @param {string} now what `surroundings` says
 */
export async function isConfigured(build, now) {
  return (await readIfThere(join(build, STAMP))) === now
}

/**
 * What ninja would do for targets, without doing it.
 * @returns {'nothing' | 'something' | 'unknown'} unknown: the folder has no such target, or its sources have moved
 */
export function workFor(build, targets) {
  const args = ['-C', build, '-n', ...targets]
  const { status, stdout } = spawnSync('ninja', args, { encoding: 'utf8', env: plainEnvironment() })
  if (status !== 0) return 'unknown'
  return stdout.includes('no work to do') ? 'nothing' : 'something'
}

/** Where the headers are for which Debian's packages would bring too much; the script says what. */
async function webrtcHeaders(how) {
  const names = ['gstreamer-webrtc-1.0', 'gstreamer-sctp-1.0', 'nice']
  if (spawnSync('pkg-config', ['--exists', ...names], { env: plainEnvironment() }).status === 0) return []
  // meson says what is missing.
  const libraries = ['libgstreamer-plugins-bad1.0-0', 'libnice10']
  if (!hasApt() || missingPackages(libraries).length > 0) return []
  const versions = await run('dpkg-query', ['-W', '-f=${Version}-', ...libraries], how)
  // A colon would end the folder's name for pkg-config.
  const folder = join(cacheRoot(), 'gstreamer-headers', `${versions.trim().replaceAll(':', '-')}${arch()}`)
  if (!existsSync(folder)) {
    await mkdir(dirname(folder), { recursive: true })
    const making = await mkdtemp(`${folder}-`)
    await run('sh', [HEADERS, making], how)
    await rename(making, folder)
  }
  const own = join(folder, 'usr', 'lib', MULTIARCH[arch()], 'pkgconfig')
  // The option replaces what the environment says.
  const { PKG_CONFIG_PATH: others } = how.env ?? plainEnvironment()
  return ['--pkg-config-path', others ? `${own}:${others}` : own]
}

/**
 * Options that link libstdc++ statically if the compiler has a copy of its own. Node loads the system's before any addon,
 * and that one lacks the symbols of a newer GCC.
 * @param {NodeJS.ProcessEnv} env
 * @returns {string[]}
 */
export function runtimeOptions(env) {
  const { stdout } = spawnSync('sh', ['-c', '${CXX:-c++} -print-file-name=libstdc++.a'], { encoding: 'utf8', env })
  const archive = normalize(stdout.trim())
  // Without that file, the compiler prints only its name.
  if (!isAbsolute(archive) || /^(\/usr)?\/lib(64)?\//.test(archive)) return []
  return ['-Dcpp_link_args=-static-libstdc++ -Wl,--exclude-libs,libstdc++.a']
}

/**
 * Removes what meson has cached. If only packages have changed, the object files stay: the first `npm test` after
 * `npm start` installs packages, and would otherwise compile the addon again.
 * @returns {Promise<Record<string, string>>} variables that keep the compile commands as they were
 */
async function forgetConfiguration(build, now) {
  const withoutPackages = (stamp) => stamp?.replace(/"missing": \[[^\]]*\]/, '')
  const keepsObjects = withoutPackages(await readIfThere(join(build, STAMP))) === withoutPackages(now)
  await rm(join(build, STAMP), { force: true })
  await rm(keepsObjects ? join(build, 'meson-private') : build, { recursive: true, force: true })
  const commands = await readIfThere(join(build, 'build.ninja'))
  // Meson would put a newly installed ccache in front of each command, and ninja repeats a command that has changed.
  return commands === undefined || /command = \S*ccache /.test(commands) ? {} : { CC: 'cc', CXX: 'c++' }
}

/**
 * Configures a build folder, unless that was done on the machine as it is now and it has the targets.
 * @param {object} what
 * @param {string} what.source
 * @param {string} what.build
 * @param {string[]} what.targets
 * @param {string} what.now what `surroundings` says
 * @param {string[]} [what.options] of meson
 * @param {object} how as for `run`
 */
export async function prepareBuild({ source, build, targets, now, options = [] }, how = {}) {
  if ((await isConfigured(build, now)) && workFor(build, targets) !== 'unknown') return
  const env = { ...(await forgetConfiguration(build, now)), ...(how.env ?? plainEnvironment()) }
  const settings = [...(await webrtcHeaders(how)), ...runtimeOptions(env), ...options]
  await run('meson', ['setup', build, source, ...settings], { ...how, env })
  await writeFile(join(build, STAMP), now)
}
