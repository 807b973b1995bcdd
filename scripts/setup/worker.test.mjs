// SPDX-License-Identifier: Apache-2.0
// Which media worker is kept, which is replaced, and which one images carry.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'node:test'
import { plainEnvironment, run } from './command.mjs'
import { pinnedNode, root } from './paths.mjs'
import { aboutWorker, binaryIn, fillFolder, isDue } from './worker-cache.mjs'

const HOUR_MS = 3_600_000

async function folderFor(t) {
  const parent = await mkdtemp(join(tmpdir(), 'nestri-worker-'))
  t.after(() => rm(parent, { recursive: true, force: true }))
  return join(parent, 'cache', 'version')
}

/** A build that compiles a part, is interrupted or fails there, and compiles the rest the next time. */
function build(end, seen) {
  return async (making) => {
    await mkdir(making, { recursive: true })
    const part = join(making, 'part')
    seen.push(existsSync(part) ? 'goes on' : 'begins')
    await writeFile(part, '')
    if (end === 'fails') throw new Error('the compiler failed')
    await writeFile(join(making, 'linked'), 'worker')
    return { binary: join(making, 'linked'), origin: 'built', srtp: end }
  }
}

test('a build that was interrupted goes on where it ended, and one that fails again begins anew', async (t) => {
  const folder = await folderFor(t)
  const seen = []
  await assert.rejects(fillFolder(folder, build('fails', seen)), /the compiler failed/)
  await assert.rejects(fillFolder(folder, build('fails', seen)), /the compiler failed/)
  assert.equal(await aboutWorker(folder), undefined)
  await fillFolder(folder, build('openssl', seen))
  assert.deepEqual(seen, ['begins', 'goes on', 'begins'])
  assert.equal(await readFile(binaryIn(folder), 'utf8'), 'worker')
  assert.equal((await aboutWorker(folder)).srtp, 'openssl')
  assert.ok(!existsSync(join(folder, '..', 'making-version')), 'nothing of the build stays')
})

test('a slower worker, made because something could not be had for a moment, is not kept for good', async (t) => {
  const folder = await folderFor(t)
  await fillFolder(folder, build('nss', []))
  const about = await aboutWorker(folder)
  assert.equal(isDue(about), false, 'not tried again at each start')
  assert.equal(isDue(about, Date.now() + 2 * HOUR_MS), true)
  assert.equal(isDue({ srtp: 'nss' }), true, 'one of which nobody noted when it was made')
  assert.equal(isDue({ srtp: 'openssl' }, Date.now() + 1000 * HOUR_MS), false)
})

/** Asks worker.mjs with a cache of its own. */
async function ask(cache, program, env = {}) {
  const file = JSON.stringify(join(root, 'scripts', 'setup', 'worker.mjs'))
  const text = `const worker = await import(${file}); ${program}`
  const whole = plainEnvironment({
    NESTRI_CACHE: cache,
    MEDIASOUP_WORKER_BIN: '',
    MEDIASOUP_SKIP_WORKER_PREBUILT_DOWNLOAD: '',
    ...env,
  })
  return (await run(pinnedNode, ['--input-type=module', '-e', text], { env: whole })).trim()
}

test('images carry our own build, whatever npm start runs', async (t) => {
  const cache = await folderFor(t)
  const print = 'console.log(JSON.stringify(await worker.foldersFor(process.argv[1])))'
  const foldersFor = async (goal, env) =>
    JSON.parse(await ask(cache, print.replace('process.argv[1]', `'${goal}'`), env))
  const [own] = await foldersFor('start')
  for (const goal of ['start', 'test', 'images']) assert.deepEqual(await foldersFor(goal), [own])

  const upstream = own.replace(/-[0-9a-f]{12}-.*-/, '-upstream-')
  await fillFolder(upstream, async (making) => ({ ...(await build('openssl', [])(making)), origin: 'prebuilt' }))
  const forImages = 'console.log(JSON.stringify(await worker.workerForImages().catch(({ message }) => message)))'
  assert.match(await ask(cache, forImages), /has not been built/)
  await fillFolder(own, build('openssl', []))
  const { binary, about } = JSON.parse(await ask(cache, forImages))
  assert.equal(binary, binaryIn(own))
  assert.equal(about.origin, 'built')
})
