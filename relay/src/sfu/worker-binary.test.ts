// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { chooseWorker } from './worker-binary.ts'

test('replaces only an older worker, and names it if there is no other', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-workers-'))
  const at = (name: string) => join(folder.path, name)
  const [older, current, own, missing] = [at('older'), at('current'), at('own'), at('missing')]
  writeFileSync(older, '\0dtlsPrivateKeyFile\0libwebrtcFieldTrials\0')
  for (const file of [current, own]) writeFileSync(file, '\0dtlsPrivateKeyFile\0')
  const warnings: unknown[] = []
  const log = { warn: (message: unknown) => void warnings.push(message) }
  for (const named of [undefined, current, missing]) assert.equal(await chooseWorker(named, [own], log), named)
  assert.deepEqual(warnings, [])
  assert.equal(await chooseWorker(older, [missing, own], log), own)
  assert.match(String(warnings), /names .*older, which is the worker of an older mediasoup; using .*own instead/)
  await assert.rejects(chooseWorker(older, [missing, older], log), { code: 'ERR_WORKER', message: /older mediasoup/ })
})
