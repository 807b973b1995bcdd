// SPDX-License-Identifier: Apache-2.0
// Runs the programs of the set-up: output into a log file, lines to whoever shows progress, the log's tail when the
// program fails, and no program left behind when the set-up itself is ended.

import { spawn } from 'node:child_process'
import { createWriteStream } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { SetupError } from './errors.mjs'
import { givingWay, passOnIdleness } from './idleness.mjs'
import { cacheRoot, logFolder, root } from './paths.mjs'

const TAIL_LINES = 25
const running = new Set()
/** Whether a signal has come, and only the package manager is waited for. */
let isEnding = false

/**
 * Ends the programs that run when the set-up is told to end. A program in the middle of changing the system
 * (`finish: true`) is let through to its end first: half a package installation would have to be repaired by hand.
 * @returns {() => void} puts the signals back to what they were
 */
export function endProgramsOnSignals() {
  const onSignal = (signal, number) => {
    const finishing = [...running].filter((child) => child.finish)
    for (const child of running) if (!child.finish) endGroup(child)
    if (finishing.length === 0) {
      process.stderr.write(`\nset-up ended by ${signal}; the next run goes on from here\n`)
      process.exit(128 + number)
    }
    isEnding = true
    process.stderr.write(`\n${signal}: the package manager is let finish first, so that it is not left half done\n`)
    for (const child of finishing) child.once('close', () => process.exit(128 + number))
  }
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP']
  for (const signal of signals) process.on(signal, onSignal)
  return () => {
    for (const signal of signals) process.off(signal, onSignal)
  }
}

function endGroup(child) {
  try {
    process.kill(-child.pid, 'SIGTERM')
  } catch (error) {
    if (error.code !== 'ESRCH') throw error
  }
}

/** The environment for programs of the set-up: plain English without questions, and the system's Node rather than the clone's. */
export function plainEnvironment(extra = {}) {
  const path = (process.env.PATH || '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin')
    .split(':')
    .filter((folder) => !folder.endsWith('/node_modules/.bin'))
  // Some containers give root a PATH without the folders of system programs, which dpkg then misses.
  for (const folder of ['/usr/sbin', '/sbin']) if (!path.includes(folder)) path.push(folder)
  const own = { PATH: path.join(':'), LC_ALL: 'C.UTF-8', DEBIAN_FRONTEND: 'noninteractive' }
  const env = { ...process.env, ...own, ...compilerCache, ...extra }
  // What is installed and built is the same whatever the user's own programs are told: with `production` npm leaves out the
  // tools that build the page.
  delete env.NODE_ENV
  return env
}

/** Meson uses ccache where it is installed: its results serve every clone, wherever it lies. */
const compilerCache = {
  CCACHE_DIR: join(cacheRoot(), 'ccache'),
  CCACHE_BASEDIR: root,
  CCACHE_NOHASHDIR: '1',
  CCACHE_MAXSIZE: '1G',
}

/** Starts a program whose end the set-up sees to. */
function start(line, { cwd, env, finish, nice, deathSignal = 'TERM' }) {
  if (nice) line.unshift(...givingWay(nice === true ? 5 : nice))
  // Told to end when the set-up is killed, unless it must finish.
  if (!finish) line.unshift('setpriv', '--pdeathsig', deathSignal)
  // In a process group of its own, so that Ctrl-C ends programs in our order and not in the terminal's.
  const options = { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] }
  const child = spawn(line[0], line.slice(1), options)
  passOnIdleness(child)
  child.finish = finish
  running.add(child)
  return child
}

/**
 * Runs a program to its end and returns what it wrote to its standard output. Its failure is told by the first argument: what
 * the program is to do stands there.
 * @param {string} command
 * @param {string[]} args
 * @param {{cwd?: string, env?: Record<string, string>, log?: string, onLine?: (line: string) => void,
 *   timeoutMs?: number, finish?: boolean, nice?: boolean | number, deathSignal?: string, title?: string}} [options] `log`
 *   names the log file without its ending; `finish`: see endProgramsOnSignals; `nice`: give way to other programs, by 5 or
 *   this much; `deathSignal`: what it gets if the set-up is killed; `title`: what a failure calls it
 * @returns {Promise<string>}
 * @throws {SetupError} when it cannot be started, fails, or takes longer than `timeoutMs`
 */
export async function run(command, args, options = {}) {
  const { cwd, env, log, onLine, timeoutMs, finish = false, nice = false } = options
  const { title = `${command} ${args[0] ?? ''}`.trim() } = options
  await mkdir(logFolder, { recursive: true })
  const logFile = log && join(logFolder, `setup-${log}.log`)
  const logStream = logFile && createWriteStream(logFile, { flags: 'a' })
  logStream?.write(`\n$ ${[command, ...args].join(' ')}\n`)
  const child = start([command, ...args], {
    cwd,
    env: env ?? plainEnvironment(),
    finish,
    nice,
    deathSignal: options.deathSignal,
  })
  let stdout = ''
  let timedOut = false
  const tail = []
  const take = (line) => {
    logStream?.write(`${line}\n`)
    tail.push(line)
    if (tail.length > TAIL_LINES) tail.shift()
    onLine?.(line)
  }
  child.stdout.on('data', (data) => {
    stdout += data
  })
  createInterface({ input: child.stdout }).on('line', take)
  createInterface({ input: child.stderr }).on('line', take)
  const timer =
    timeoutMs &&
    setTimeout(() => {
      timedOut = true
      endGroup(child)
    }, timeoutMs)
  const end = await new Promise((resolve) => {
    child.on('error', (error) => resolve(error.message))
    child.on('close', (code, signal) => resolve(code === 0 ? '' : (signal ?? `exit status ${code}`)))
  })
  clearTimeout(timer)
  running.delete(child)
  logStream?.end()
  // It has not failed, and nothing is to be tried in its place.
  if (isEnding) await new Promise(() => undefined)
  if (end === '') return stdout
  const how = timedOut ? `took longer than ${timeoutMs / 1000} s` : `ended with ${end}`
  const text = [`${title} ${how}`, ...reasonIn(tail)].join(': ')
  throw new SetupError(text, { tail: tail.join('\n'), log: logFile })
}

/** The line in which a program says why it failed: apt, npm, compilers and others mark it. */
function reasonIn(lines) {
  const line = lines.find((one) => /^E: |^npm (ERR!|error) |\b(error|fatal): /i.test(one))
  return line === undefined ? [] : [line.trim().slice(0, 300)]
}

/** Whether a program ends with status 0; for fast checks. */
export async function succeeds(command, args, options) {
  return run(command, args, options).then(
    () => true,
    () => false,
  )
}

/**
 * Tries three times, with growing pauses between: downloads fail for reasons that pass.
 * @template T
 * @param {() => Promise<T>} attempt
 * @param {(error: Error, pauseMs: number) => void} onFailure told of each failure but the last
 * @returns {Promise<T>}
 */
export async function withRetries(attempt, onFailure, pausesMs = [2_000, 8_000]) {
  for (const pauseMs of pausesMs) {
    try {
      return await attempt()
    } catch (error) {
      onFailure(error, pauseMs)
      await new Promise((resolve) => setTimeout(resolve, pauseMs))
    }
  }
  return attempt()
}
