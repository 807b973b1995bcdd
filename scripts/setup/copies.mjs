// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The copies of the programs that `nestri` makes when npm has installed it, one for each version. An older copy stays
// until the new one can do all that it could.

import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { root } from './paths.mjs'

/**
 * By goal: the file that its set-up builds last, and the script that then runs. Released copies have the same.
 * @type {Record<string, {built: string, script: string}>}
 */
const GOALS = {
  start: { built: 'streamer/native/build/nestri_streamer.node', script: 'start.mjs' },
  moonlight: { built: 'gateway/native/build/nestri_gateway.node', script: 'start.mjs' },
  relay: { built: 'node_modules/mediasoup/worker/out/Release/mediasoup-worker', script: 'serve.mjs relay' },
  view: { built: 'view/native/build/nestri_view.node', script: 'view.mjs' },
}

/** Whether this script runs in such a copy, whose sources never change. */
export const isCopy = root.endsWith(`/nestri/programs/${basename(root)}`) && existsSync(join(root, 'id'))

/**
 * Whether some program of a folder runs.
 * @param {string} folder
 */
export function isInUse(folder) {
  const others = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && Number(pid) !== process.pid)
  return others.some((pid) => textOf(`/proc/${pid}/cmdline`).includes(`${folder}/`))
}

/**
 * Whether a unit of `nestri service install` starts a program of a folder, even if it is stopped.
 * @param {string} folder
 */
export function isUsedByUnit(folder) {
  const config = process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config')
  return ['/etc/systemd/system', join(config, 'systemd/user')]
    .flatMap((units) => ['nestri.service', 'nestri-relay.service'].map((name) => textOf(join(units, name))))
    .some((unit) => unit.includes(`\n# Programs: ${folder}/`))
}

/**
 * Removes the unused copies that have nothing built which this one lacks. Call it after a set-up has succeeded.
 * @param {string} goal of that set-up
 */
export function removeReplacedCopies(goal) {
  if (!(goal in GOALS)) return
  const lacking = Object.values(GOALS).filter(({ built }) => !existsSync(join(root, built)))
  for (const copy of otherCopies()) {
    if (lacking.some(({ built }) => existsSync(join(copy, built))) || isInUse(copy) || isUsedByUnit(copy)) continue
    try {
      rmSync(copy, { recursive: true, force: true })
    } catch (error) {
      process.stderr.write(`Note: the old version in ${copy} cannot be removed: ${String(error)}\n`)
    }
  }
}

/**
 * For a set-up that has failed: how to run the newest copy that was set up for the goal, if there is one.
 * @param {string} goal
 * @returns {string | undefined}
 */
export function earlierVersionNote(goal) {
  const wanted = GOALS[goal]
  if (wanted === undefined) return undefined
  const copy = otherCopies().findLast((one) => existsSync(join(one, wanted.built)))
  if (copy === undefined) return undefined
  const command = `NESTRI_SKIP_SETUP=1 node '${copy.replaceAll("'", String.raw`'\''`)}'/scripts/${wanted.script}`
  return `The earlier version is still there. To run it, put your arguments after:\n\n  ${command}`
}

function otherCopies() {
  const names = isCopy ? readdirSync(dirname(root)).filter((name) => name !== basename(root)) : []
  return names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).map((name) => join(dirname(root), name))
}

/** @param {string} file */
function textOf(file) {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    // It is missing, or somebody else's.
    return ''
  }
}
