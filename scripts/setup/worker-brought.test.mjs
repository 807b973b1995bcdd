// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { arch, tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { takeWorker, workerPackageName } from './worker-package.mjs'
import { BROUGHT_CHECKSUMS, broughtWorker } from './worker-brought.mjs'

const COMMAND = '@you/nestri'

async function write(file, text) {
  await mkdir(join(file, '..'), { recursive: true })
  await writeFile(file, text)
}

test('programs take the worker that npm installed beside them when it is the one of their release', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-brought-'))
  t.after(() => rm(folder, { recursive: true, force: true }))
  const [command, programs] = [join(folder, 'node_modules', COMMAND), join(folder, 'programs')]
  await write(join(command, 'package.json'), '{}')
  takeWorker(command, COMMAND, programs)
  assert.equal(await broughtWorker(programs), undefined, 'none was installed')

  await write(join(folder, 'node_modules', workerPackageName(COMMAND), 'mediasoup-worker'), 'worker')
  takeWorker(command, COMMAND, programs)
  assert.equal(await broughtWorker(programs), undefined, 'a clone knows of none')

  const sha256 = createHash('sha256').update('worker').digest('hex')
  await write(join(programs, BROUGHT_CHECKSUMS), JSON.stringify({ [arch()]: sha256 }))
  const binary = (await broughtWorker(programs)) ?? ''
  assert.ok((await stat(binary)).mode & 0o100, 'it can be run')

  await write(binary, 'another')
  await assert.rejects(broughtWorker(programs), new RegExp(`its SHA-256 is [0-9a-f]{64}, not ${sha256}`))
})
