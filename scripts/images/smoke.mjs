// SPDX-License-Identifier: Apache-2.0
// Smoke tests of images: each is images/NAME/smoke.mjs, whose `smoke` starts containers and throws where they do not do
// what they are for.

import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { SetupError } from '../setup/errors.mjs'
import { root } from '../setup/paths.mjs'
import { imageNamed, lineage } from './catalog.mjs'
import { startContainer } from './container.mjs'
import { ensureImage, openWorkshop } from './ensure.mjs'
import { LICENCES_FOLDER } from './licences.mjs'

const POLL_MS = 100
/** For each part of an image: words that its licence notices must contain. */
const NOTICES = {
  node: ['Apache License', 'Copyright Node.js contributors'],
  worker: ['Baz Castillo', 'The WebRTC project authors', 'Cisco Systems'],
  native: ['linked with x264'],
}

/**
 * What a smoke test works with.
 * @typedef {object} Bench
 * @property {(name: string, options?: object) => Promise<import('./container.mjs').Container>} start a container of the
 *   image of that name; it is ended with the test
 * @property {() => Promise<number>} freePort a TCP port that nobody listens on
 * @property {typeof until} until
 * @property {(text: string) => void} say
 */

/**
 * Waits for a condition.
 * @template T
 * @param {string} what for the message
 * @param {() => Promise<T | undefined | false>} look a rejection counts as not yet
 * @param {number} deadlineMs
 * @param {import('./container.mjs').Container[]} [containers] whose end is a failure, and whose last lines are told
 * @returns {Promise<T>}
 */
async function until(what, look, deadlineMs, containers = []) {
  const end = Date.now() + deadlineMs
  let problem = ''
  for (;;) {
    const found = await look().catch((error) => {
      problem = `: ${error.message}`
    })
    if (found) return found
    const dead = containers.find((container) => !container.isRunning())
    if (dead || Date.now() > end) {
      const why = dead ? 'its container has ended' : `not within ${deadlineMs / 1000} s${problem}`
      throw new SetupError(`${what}: ${why}`, { tail: containers.map((one) => one.lastLines()).join('\n--\n') })
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}

async function freePort() {
  const server = createServer()
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address()
  await new Promise((resolve) => server.close(resolve))
  return port
}

/**
 * Runs the smoke tests of images one after the other.
 * @param {readonly import('./ensure.mjs').MadeImage[]} made
 * @param {import('./ensure.mjs').Options} options
 * @param {import('../setup/progress.mjs').Progress} progress
 * @throws {SetupError} by the first one that fails
 */
export async function testImages(made, options, progress) {
  const tested = made.map(({ name }) => name).filter((name) => existsSync(smokeTest(name)))
  // Runners are tested against a relay.
  const names = tested.some((name) => name.startsWith('runner-')) ? [...new Set([...tested, 'relay'])] : tested
  const workshop = await openWorkshop(names, { ...options, fresh: false, progress })
  try {
    const refs = new Map()
    for (const name of names) refs.set(name, (await ensureImage(workshop, imageNamed(name))).exact)
    for (const name of tested) await testImage(name, refs, workshop)
  } finally {
    await workshop.close()
  }
}

function smokeTest(name) {
  return join(root, 'images', name, 'smoke.mjs')
}

async function findNotices(name, start) {
  const wanted = lineage(name).flatMap(({ parts = [] }) => parts.flatMap((part) => NOTICES[part] ?? []))
  const script = `for words; do grep -rqiF "$words" ${LICENCES_FOLDER} || { echo "none says: $words"; exit 1; }; done`
  const container = await start(name, { command: ['sh', '-c', script, 'sh', ...wanted] })
  const { code } = await container.ended
  if (code !== 0) throw new SetupError(`the image ${name} lacks a licence notice`, { tail: container.lastLines() })
}

async function testImage(name, refs, { engine, progress }) {
  const { smoke } = await import(pathToFileURL(smokeTest(name)).href)
  const started = []
  const start = async (other, how) => {
    const container = await startContainer(engine, refs.get(other), how)
    started.push(container)
    return container
  }
  progress.start(`test ${name}`)
  try {
    await findNotices(name, start)
    await smoke({ start, freePort, until, say: (text) => progress.note(text) })
    progress.end('passed')
  } catch (error) {
    progress.end('failed')
    throw error
  } finally {
    for (const container of started.reverse()) await container.stop()
  }
}
