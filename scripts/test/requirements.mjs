// SPDX-License-Identifier: Apache-2.0
// @ts-check
// What phases need from the machine, and what a user who is not root has to do without.

import { arch } from 'node:os'
import {
  buildPackages,
  gatewayPackages,
  smallPackagesFor,
  soundPackagesFor,
  viewPackages,
  workerPackages,
} from '../packages.mjs'
import { installCommand, missingPackages } from '../setup/apt.mjs'
import { hasApt } from '../setup/system.mjs'

/** @typedef {import('./phases.mjs').Phase} Phase */

/**
 * By step of the set-up.
 * @type {Readonly<Record<string, readonly string[]>>}
 */
const BUILT_WITH = {
  worker: Object.keys(workerPackages),
  // The X11 test programs are built with it.
  addon: [...Object.keys(buildPackages), 'libxext-dev'],
  window: Object.keys(viewPackages),
  gateway: Object.keys(gatewayPackages),
  'api-server': ['ca-certificates'],
}

/**
 * The packages without which a phase cannot run.
 * @param {Phase} phase
 * @param {(name: string) => boolean} has whether a package is installed
 * @returns {string[]}
 */
function packagesOf({ packages = [], builds = [] }, has) {
  const onThisMachine = (/** @type {string} */ name) => {
    if (name === 'pulseaudio') return soundPackagesFor(has)
    return name === 'gcc-multilib' ? smallPackagesFor(arch()) : name
  }
  return [...new Set([...builds.flatMap((step) => BUILT_WITH[step] ?? []), ...packages.flatMap(onThisMachine)])]
}

/**
 * Without apt, or with NESTRI_SKIP_PACKAGES, the tests themselves say what they miss.
 * @param {string[]} names
 * @returns {string[]}
 */
function missingHere(names) {
  return names.length === 0 || process.env['NESTRI_SKIP_PACKAGES'] || !hasApt() ? [] : missingPackages(names)
}

/**
 * @typedef {object} Plan
 * @property {Phase[]} phases those that cannot run have an `obstacle`
 * @property {string[]} packages for the set-up
 * @property {string[]} notes what does not run, and how to get it
 */

/**
 * Decides which phases can run. Root installs what is missing.
 * @param {readonly Phase[]} chosen
 * @param {{isCi?: boolean, isRoot?: boolean, missingOf?: (names: string[]) => string[]}} [machine] `isCi`: no phase
 *   runs in part
 * @returns {Plan}
 */
export function planPhases(chosen, { isCi = false, isRoot = process.getuid?.() === 0, missingOf = missingHere } = {}) {
  const required = (/** @type {Phase} */ phase) => packagesOf(phase, (name) => missingOf([name]).length === 0)
  const wanted = (/** @type {Phase} */ phase) => [...required(phase), ...(phase.optionalPackages ?? [])]
  if (isRoot) return { phases: [...chosen], packages: [...new Set(chosen.flatMap(wanted))], notes: [] }
  const phases = chosen.map((phase) => {
    if (phase.needsRoot) return { ...phase, obstacle: 'it needs root' }
    return missingOf((isCi ? wanted : required)(phase)).length > 0
      ? { ...phase, obstacle: 'packages are missing' }
      : phase
  })
  const lacking = phases.filter((phase) => !phase.needsRoot && missingOf(wanted(phase)).length > 0)
  const names = lacking.map(({ name, obstacle }) => (obstacle === undefined ? `a part of ${name}` : name))
  const notes = phases
    .filter(({ needsRoot }) => needsRoot)
    .map(({ name }) => `not run: ${name}. As root, run: npm test -- --only ${name}`)
  if (lacking.length > 0) {
    const command = installCommand(missingOf([...new Set(lacking.flatMap(wanted))]))
    notes.push(
      `not run, because packages are missing: ${names.join(', ')}. Run this, then the same command again:\n\n  ${command}`,
    )
  }
  return { phases, packages: [], notes }
}
