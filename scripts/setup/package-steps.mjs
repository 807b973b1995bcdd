// SPDX-License-Identifier: Apache-2.0
// The steps that install Debian's packages. dpkg uses one core, so it works in the background while npm and the compilers do.

import { readdir } from 'node:fs/promises'
import { arch } from 'node:os'
import {
  clusterPackages,
  gpuPackages,
  gpuPackagesFor,
  gatewayPackages,
  roomPackages,
  smallPackagesFor,
  soundPackages,
  soundPackagesFor,
  startPackages,
  testPackages,
  viewPackages,
  workerPackages,
} from '../packages.mjs'
import { beginPackages, installCommand, installPackages, missingPackages, refuseRemovals } from './apt.mjs'
import { SetupError } from './errors.mjs'
import { explainNeeds, gpuAdvice, missingNeeds, moonlightNeeds, needs } from './needs.mjs'
import { hasApt, thisSystem } from './system.mjs'

const startsRooms = (goal) => goal === 'start' || goal === 'moonlight'

/**
 * All packages that a goal needs on this machine, installed or not.
 * @param {import('./steps.mjs').Goal} goal
 * @param {{codename: string, withGpu: boolean}} [machine] another machine's, for simulations
 * @returns {Promise<string[]>}
 */
export async function packagesFor(goal, machine) {
  if (goal === 'view') return Object.keys(viewPackages)
  const { codename, withGpu } = machine ?? { ...thisSystem(), withGpu: await hasGpu() }
  if (goal === 'cluster') return Object.keys(clusterPackages)
  if (goal === 'relay') return [...Object.keys(workerPackages), 'openssl']
  const ofGpu = goal !== 'images' && withGpu ? gpuPackagesFor({ codename, arch: arch() }) : []
  const ofTests =
    goal === 'test' ? [...Object.keys({ ...testPackages, ...viewPackages }), ...smallPackagesFor(arch())] : []
  const ofMoonlight = goal === 'moonlight' || goal === 'test' ? Object.keys(gatewayPackages) : []
  const ofSound = soundPackagesFor((name) => missingPackages([name]).length === 0)
  return [...new Set([...Object.keys(startPackages), ...ofSound, ...ofGpu, ...ofMoonlight, ...ofTests])]
}

/** Whether there is one that programs can draw on. */
async function hasGpu() {
  const names = await readdir('/dev/dri').catch(() => [])
  return names.some((name) => name.startsWith('renderD'))
}

/**
 * Without apt, nothing is installed: the person gets one command for all that a room lacks.
 * @param {import('./steps.mjs').Goal} goal
 * @throws {SetupError}
 */
function requireNeeds(goal) {
  // docs/view.md lists the window's. Tests and a cluster say themselves what they miss.
  if (!startsRooms(goal) && goal !== 'relay') return
  const further = goal === 'moonlight' ? moonlightNeeds : []
  const required = goal === 'relay' ? needs.relay : [...needs.addon, ...needs.room, ...needs.relay, ...further]
  if (missingNeeds(required).length === 0) return
  const { problem, whatToDo } = explainNeeds(
    missingNeeds([...required, ...needs.worker, ...(startsRooms(goal) ? needs.sandbox : [])]),
  )
  throw new SetupError(problem, { whatToDo: startsRooms(goal) ? `${whatToDo}${gpuAdvice()}` : whatToDo })
}

let hasNamedGpuPackages = false

/**
 * Rooms and the doctor run without the GPU's packages, so a user who cannot install them is only told, once.
 * @param {import('./steps.mjs').Goal} goal
 * @param {string[]} missing
 */
async function lacksOnlyGpuPackages(goal, missing) {
  const required = await packagesFor(goal, { ...thisSystem(), withGpu: false })
  if (missing.some((name) => required.includes(name))) return false
  if (!hasNamedGpuPackages)
    process.stderr.write(`Your GPU may stay unused until you run:\n\n  ${installCommand(missing)}\n\n`)
  hasNamedGpuPackages = true
  return true
}

/**
 * The work of a step that installs some of a goal's packages.
 * @param {(name: string, goal: import('./steps.mjs').Goal) => boolean} isOwn
 * @param {typeof packagesFor} [listOf]
 */
function installing(isOwn, listOf = packagesFor) {
  const missingOwn = async (goal) => missingPackages(await listOf(goal)).filter((name) => isOwn(name, goal))
  /** Waits for what was begun; undefined = nothing goes on. */
  let wait
  return {
    whatToDo: 'Check the network and the sources in /etc/apt, then run the command again.',
    async isDone(goal) {
      // Elsewhere, images compile all that they need inside their builds.
      if (process.env.NESTRI_SKIP_PACKAGES || (goal === 'images' && !thisSystem().isDebian)) return true
      if (!hasApt()) {
        requireNeeds(goal)
        return true
      }
      // dpkg calls packages installed before it has ended.
      if (wait !== undefined) return false
      const missing = missingPackages(await listOf(goal))
      if (missing.length === 0 || process.getuid() === 0) return !missing.some((name) => isOwn(name, goal))
      if (await lacksOnlyGpuPackages(goal, missing)) return true
      await refuseRemovals(missing)
      // Said at once, and of all: nobody shall wait for other steps first, or ask root twice.
      throw new SetupError(`${missing.length} packages are missing, and installing them needs root`, {
        whatToDo: `Run this, then the same command again:\n\n  ${installCommand(missing)}\n`,
      })
    },
    async prepare(goal) {
      // `npm run up` needs npm's packages to refuse wrong words, and changes nothing before.
      wait = beginPackages(await missingOwn(goal), { onlyFetch: goal === 'cluster' })
    },
    async settle(progress) {
      if (wait === undefined) return
      progress.note('the package manager is let finish first, so that it is not left half done')
      await wait()
    },
    async run(goal, progress) {
      progress.update('downloading')
      await wait?.(progress)
      wait = undefined
      const left = await missingOwn(goal)
      if (left.length === 0) return
      await installPackages(left, progress)
      const still = await missingOwn(goal)
      if (still.length > 0) throw new SetupError(`apt-get ended well, but ${still.join(', ')} are not installed`)
    },
  }
}

/** Whoever waits for a first room gets the compilers first. */
const comesLater = (name, goal) =>
  startsRooms(goal) && [roomPackages, soundPackages, gpuPackages].some((list) => name in list)

/** @type {import('./steps.mjs').Step} */
export const systemPackages = {
  name: 'packages',
  title: 'system packages',
  why: 'compilers, shared libraries and what tests and a node need come from the system',
  ...installing((name, goal) => !comesLater(name, goal)),
}

/**
 * That step, with these packages instead of the goal's.
 * @param {string[]} names
 * @returns {import('./steps.mjs').Step}
 */
export function onlyPackages(names) {
  const listOf = async () => names
  return { ...systemPackages, ...installing(() => true, listOf) }
}

/** @type {import('./steps.mjs').Step} */
export const roomPrograms = {
  name: 'programs',
  title: 'programs of a room',
  why: "GStreamer's plugins, the X display, sound and the game are installed while the rest is built",
  ...installing(comesLater),
}
