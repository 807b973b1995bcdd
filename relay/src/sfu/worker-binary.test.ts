// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { chooseWorker, WORKER_TEXTS } from './worker-binary.ts'

test('replaces only an older worker, and names it if there is no other', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-workers-'))
  const at = (name: string) => join(folder.path, name)
  const [older, current, own, missing] = [at('older'), at('current'), at('own'), at('missing')]
  writeFileSync(older, WORKER_TEXTS.ofEveryVersion)
  const script = at('script')
  writeFileSync(script, '#!/bin/sh\nexec worker "$@"\n')
  for (const file of [current, own]) writeFileSync(file, Object.values(WORKER_TEXTS).join('\0'))
  const warnings: unknown[] = []
  const log = { warn: (message: unknown) => void warnings.push(message) }
  for (const named of [undefined, current, script, missing]) assert.equal(await chooseWorker(named, [own], log), named)
  assert.deepEqual(warnings, [])
  assert.equal(await chooseWorker(older, [missing, own], log), own)
  assert.match(String(warnings), /names .*older, which is the worker of an older mediasoup; using .*own instead/)
  await assert.rejects(chooseWorker(older, [missing, older], log), { code: 'ERR_WORKER', message: /older mediasoup/ })
})
