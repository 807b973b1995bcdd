// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { root } from './setup/paths.mjs'
import { hasProgram } from './setup/system.mjs'
import { comparePatches } from './worker-patches.mjs'

const installed = join(root, 'node_modules', 'mediasoup', 'worker')
const PATCHED = 'src/handles/UdpSocketHandle.cpp'
const skip = !hasProgram('patch') && 'needs patch'

test('patches fit the installed worker, and a file that upstream changed is named', { skip }, async (t) => {
  const same = await comparePatches(installed, installed)
  assert.ok(same.length > 0)
  for (const { name, changed, fits } of same) assert.deepEqual([changed, fits], [[], true], name)

  const folder = await mkdtemp(join(tmpdir(), 'nestri-worker-'))
  t.after(async () => await rm(folder, { recursive: true, force: true }))
  const other = join(folder, 'worker')
  await cp(installed, other, { recursive: true, filter: (path) => path !== join(installed, 'out') })
  const change = async (edit) =>
    await writeFile(join(other, PATCHED), edit(await readFile(join(other, PATCHED), 'utf8')))
  const result = async () => (await comparePatches(installed, other)).find(({ changed }) => changed.length > 0)
  await change((text) => `${text}// more\n`)
  assert.deepEqual(await result(), { name: '04-udp-segmentation.patch', changed: [PATCHED], fits: true })
  await change((text) => text.replaceAll('uvHandle', 'handle'))
  assert.equal((await result())?.fits, false)
})
