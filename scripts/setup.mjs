// SPDX-License-Identifier: Apache-2.0
// Prepares a machine: `node scripts/setup.mjs [--for GOAL]`. Runs on Node 18 or newer without any package; the
// programs `npm start` and `npm test` call it first. What is done already is skipped.

import { realpathSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { endProgramsOnSignals } from './setup/command.mjs'
import { earlierVersionNote, removeReplacedCopies } from './setup/copies.mjs'
import { SetupError } from './setup/errors.mjs'
import { lockSetup } from './setup/lock.mjs'
import { requireWritable } from './setup/ownership.mjs'
import { onlyPackages } from './setup/package-steps.mjs'
import { cacheRoot, logFolder, root } from './setup/paths.mjs'
import { Progress } from './setup/progress.mjs'
import { steps, stepsOf } from './setup/steps.mjs'
import { availableMib, requireLinux } from './setup/system.mjs'

const USAGE = `Usage: node scripts/setup.mjs [--for start|moonlight|view|test|cluster]

Installs and builds what is missing for \`npm start\` (the default), its --moonlight, \`npm run view\`, \`npm test\` or \`npm run cluster\`:
${steps.map(({ title, why }) => `  ${title.padEnd(23)}${why}`).join('\n')}

NESTRI_CACHE            folder for build results, instead of ~/.cache/nestri
MEDIASOUP_WORKER_BIN    your own mediasoup worker
KUBEBUILDER_ASSETS      folder with your own etcd and kube-apiserver
NESTRI_SKIP_PACKAGES=1  install no packages, and miss none
NESTRI_SKIP_SETUP=1     set up nothing
`

/** The compilers of the worker and of the addon together. */
const SIDE_BY_SIDE_MIB = 5_000

async function isDone(step, goal) {
  try {
    return await step.isDone(goal)
  } catch (error) {
    throw Object.assign(error, { step })
  }
}

/**
 * The steps that have something to do, or may have once those before them are done.
 * @param {import('./setup/steps.mjs').Step[]} wanted
 * @param {import('./setup/steps.mjs').Goal} goal
 */
export async function planSteps(wanted, goal) {
  const planned = []
  for (const step of wanted) {
    const isUndone = planned.some(({ name }) => step.undoneBy?.includes(name))
    if (isUndone || !(await isDone(step, goal))) planned.push(step)
  }
  return planned
}

/**
 * Starts a step in the background. Its progress and its failure are shown when its turn has come.
 * @returns {(progress: Progress) => Promise<void>} waits for it
 */
function startEarly(step, goal, ended) {
  let shownIn
  const progress = { update: (detail) => shownIn?.update(detail), note: (text) => shownIn?.note(text) }
  const work = ended(step.startsAfter).then(async () => {
    if (await isDone(step, goal)) return false
    await step.run(goal, progress, ended)
    return true
  })
  work.catch(() => undefined)
  return async (shown) => {
    shownIn = shown
    // An earlier step may have undone what looked done.
    if (!(await work) && !(await isDone(step, goal))) await step.run(goal, shown, ended)
  }
}

/**
 * Does the planned steps in order, numbered so that the last one is the last number.
 * @param {import('./setup/steps.mjs').Step[]} planned
 * @param {import('./setup/steps.mjs').Goal} goal
 * @param {Progress} progress
 * @param {(step: import('./setup/steps.mjs').Step, settle: () => Promise<void>) => unknown} [before] called before each step
 *   that has something to do; awaits `settle` if it ends the process while packages are being installed
 * @param {number} [memoryMib] what is available
 */
export async function runSteps(planned, goal, progress, before = () => undefined, memoryMib = availableMib()) {
  for (const step of planned) await step.prepare?.(goal)
  const markEnded = new Map()
  const ends = new Map(planned.map(({ name }) => [name, new Promise((resolve) => markEnded.set(name, resolve))]))
  const ended = async (name) => await ends.get(name)
  const early = planned.filter(({ startsAfter }) => startsAfter !== undefined && memoryMib >= SIDE_BY_SIDE_MIB)
  const waits = new Map(early.map((step) => [step, startEarly(step, goal, ended)]))
  // The last one that goes on in the background waits for those before it.
  const settle = async () => await planned.findLast((step) => step.settle)?.settle(progress)
  try {
    for (const [index, step] of planned.entries()) {
      const title = `[${index + 1}/${planned.length}] ${step.title}`
      // Those before it left it as it was, or another set-up did it meanwhile.
      if (!waits.has(step) && (await isDone(step, goal))) progress.skip(title)
      else {
        await before(step, settle)
        await runStep(step, title, progress, waits.get(step) ?? (() => step.run(goal, progress, ended)))
      }
      markEnded.get(step.name)()
    }
  } finally {
    await settle()
  }
}

async function runStep(step, title, progress, work) {
  progress.start(title)
  try {
    await work(progress)
  } catch (error) {
    progress.end('failed')
    throw Object.assign(error, { step })
  }
  progress.end('done')
}

/**
 * Does what is missing for a goal.
 * @param {import('./setup/steps.mjs').Goal} goal
 * @param {{only?: readonly string[], packages?: string[], before?: Parameters<typeof runSteps>[3]}} [options] `only`:
 *   names of those of its steps that are wanted; `packages`: replace those of the goal
 * @throws {SetupError} with `step` set to the step that failed
 */
export async function setup(goal, { only = stepsOf[goal], packages, before } = {}) {
  const wanted = steps
    .filter(({ name }) => stepsOf[goal].includes(name) && only.includes(name))
    .map((step) => (step.name === 'packages' && packages !== undefined ? onlyPackages(packages) : step))
  const planned = await planSteps(wanted, goal)
  if (planned.length === 0) return
  await requireWritable([root, join(root, 'node_modules'), logFolder])
  const lock = await lockSetup(join(cacheRoot(), 'setup.lock'), () => {
    process.stderr.write('another set-up is at work on this machine; waiting for it\n')
  })
  try {
    await runSteps(planned, goal, new Progress(), before)
  } finally {
    await lock.release()
  }
}

/** Prints a failure of the set-up in the order in which a person needs it: which step, why, the evidence, what to do. */
export function explain(error, what) {
  if (!(error instanceof SetupError)) throw error
  const lines = [
    '',
    error.step ? `set-up failed at "${error.step.title}": ${error.message}` : `${what} failed: ${error.message}`,
  ]
  if (error.tail) lines.push('', ...error.tail.split('\n').map((line) => `  | ${line}`))
  if (error.log) lines.push('', `All of its output: ${relative(process.cwd(), error.log)}`)
  lines.push('', `What to do: ${error.whatToDo ?? error.step?.whatToDo ?? 'see above'}`, '')
  if (error.note) lines.push(error.note, '')
  process.stderr.write(lines.join('\n'))
}

/**
 * Does work that runs programs for a person: they end in order with this one, and what fails is explained and ends it.
 * @param {() => Promise<void>} work
 * @param {string} [what] what is said to have failed
 */
export async function orExplain(work, what = 'set-up') {
  const release = endProgramsOnSignals()
  try {
    await work()
  } catch (error) {
    explain(error, what)
    process.exit(1)
  } finally {
    release()
  }
}

/**
 * Runs the set-up for another program of this folder, and ends the process when it fails.
 * @param {import('./setup/steps.mjs').Goal} goal
 * @param {Parameters<typeof setup>[1]} [options]
 */
export async function setupOrExit(goal, options) {
  if (process.env.NESTRI_SKIP_SETUP) return
  requireLinux()
  // Node 18 calls its fetch experimental on every run; nothing else warns here.
  process.removeAllListeners('warning')
  await orExplain(() =>
    setup(goal, options).catch((error) => {
      throw Object.assign(error, { note: earlierVersionNote(goal) })
    }),
  )
  removeReplacedCopies(goal)
}

async function main(args) {
  if (args.includes('--help')) {
    process.stdout.write(USAGE)
    return
  }
  const goal = args.length === 0 ? 'start' : args[0] === '--for' ? args[1] : undefined
  if (!Object.hasOwn(stepsOf, goal ?? '') || args.length > 2) {
    process.stderr.write(USAGE)
    process.exit(64)
  }
  const startedMs = Date.now()
  await setupOrExit(goal)
  const command = { cluster: 'run cluster', view: 'run view', moonlight: 'start -- --moonlight' }[goal] ?? goal
  process.stderr.write(
    `set-up: everything for \`npm ${command}\` is there (${((Date.now() - startedMs) / 1000).toFixed(1)} s, ${root})\n`,
  )
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url))
  await main(process.argv.slice(2))
