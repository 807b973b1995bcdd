// SPDX-License-Identifier: Apache-2.0
// Runs an image as a restricted pod would: user 1000, no capabilities, no new privileges, a read-only root with fresh
// writable folders, on the machine's network. Docker and podman do it themselves; buildah's images are run in namespaces.

import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { aboutImage } from './engine.mjs'

/** Folders that an image may write to, as empty volumes are mounted there. */
const WRITABLE = ['/tmp', '/run/user/1000', '/home/nestri', '/var/lib/nestri']
const NAMESPACES = fileURLToPath(new URL('run-restricted.sh', import.meta.url))
const LAST_LINES = 30

/**
 * @typedef {object} Container
 * @property {string[]} lines what it wrote, the newest last
 * @property {(test: (line: string) => boolean) => boolean} wrote whether some line passes
 * @property {Promise<{code: number | null, signal: string | null}>} ended
 * @property {() => string} lastLines
 * @property {() => boolean} isRunning
 * @property {(graceMs?: number) => Promise<number | null>} stop tells it to end, and returns its exit status
 */

/**
 * Starts a container.
 * @param {import('./engine.mjs').Engine} engine
 * @param {string} ref
 * @param {{env?: Record<string, string>, command?: string[]}} options `command` replaces the entry point
 * @returns {Promise<Container>}
 */
export async function startContainer(engine, ref, { env = {}, command } = {}) {
  return engine.name === 'buildah'
    ? await startInNamespaces(engine, ref, env, command)
    : startWithDaemon(engine, ref, env, command)
}

function startWithDaemon(engine, ref, env, command) {
  const name = `nestri-smoke-${randomBytes(4).toString('hex')}`
  const [entry, ...args] = command ?? []
  const line = [
    ...['run', '--rm', '--name', name, '--network', 'host', '--read-only', '--user', '1000:1000'],
    ...['--cap-drop', 'ALL', '--security-opt', 'no-new-privileges'],
    ...WRITABLE.flatMap((folder) => ['--tmpfs', `${folder}:mode=0777,exec`]),
    ...Object.entries(env).flatMap(([key, value]) => ['--env', `${key}=${value}`]),
    ...(entry === undefined ? [] : ['--entrypoint', entry]),
    ...[ref, ...args],
  ]
  const child = spawn(engine.name, line, { stdio: ['ignore', 'pipe', 'pipe'] })
  const end = (signal) => {
    const verb = signal === 'SIGKILL' ? ['rm', '--force', name] : ['kill', '--signal', signal, name]
    spawn(engine.name, verb, { stdio: 'ignore' }).on('error', () => undefined)
  }
  return watch(child, end, async () => undefined)
}

async function startInNamespaces(engine, ref, env, command) {
  const { config } = await aboutImage(engine, ref)
  const container = (await engine.call(['from', '--quiet', '--pull-never', ref])).trim()
  const tree = (await engine.call(['mount', container])).trim()
  const whole = { ...Object.fromEntries(config.env.map((text) => text.split(/=(.*)/s))), ...env }
  const variables = Object.entries(whole).map(([key, value]) => `${key}=${value}`)
  const line = [
    ...['--mount', '--pid', '--ipc', '--uts', '--fork', '--kill-child', 'sh', NAMESPACES],
    ...[tree, config.folder || '/', WRITABLE.join(' ')],
    ...['env', '-i', ...variables, ...(command ?? config.entrypoint)],
  ]
  const child = spawn('unshare', line, { stdio: ['ignore', 'pipe', 'pipe'] })
  const end = (signal) => void signalInside(child, signal)
  return watch(child, end, async () => {
    await engine.call(['umount', container]).catch(() => undefined)
    await engine.call(['rm', container])
  })
}

/** The first process of the new namespace is the one child of `unshare`. */
async function signalInside(child, signal) {
  const children = await readFile(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').catch(() => '')
  const pid = Number(children.trim().split(' ')[0])
  if (pid > 0) process.kill(pid, signal)
}

function watch(child, end, cleanUp) {
  const lines = []
  const take = (line) => {
    lines.push(line)
    if (lines.length > 5000) lines.splice(0, 1000)
  }
  createInterface({ input: child.stdout }).on('line', take)
  createInterface({ input: child.stderr }).on('line', take)
  let status
  const ended = new Promise((resolve) => {
    child.on('error', (error) => take(error.message))
    child.on('close', (code, signal) => {
      status = { code, signal }
      resolve(status)
    })
  })
  let cleaning
  const stop = async (graceMs = 10_000) => {
    if (status === undefined) end('SIGTERM')
    const timer = setTimeout(() => end('SIGKILL'), graceMs)
    const { code } = await ended
    clearTimeout(timer)
    cleaning ??= cleanUp()
    await cleaning
    return code
  }
  return {
    lines,
    wrote: (test) => lines.some(test),
    ended,
    isRunning: () => status === undefined,
    lastLines: () => lines.slice(-LAST_LINES).join('\n'),
    stop,
  }
}
