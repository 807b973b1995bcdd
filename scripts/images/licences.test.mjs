// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { copyLicences, LINKED, PROGRAM_LICENCES, workerLicences } from './licences.mjs'

test('finds the notices of Node, of mediasoup and of the code that mediasoup includes', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-licences-'))
  // Only Debian has the notices of the linked packages. The smoke tests of the images look for those.
  const fromNpm = Object.entries(workerLicences()).filter(([name]) => !LINKED.includes(name))
  await copyLicences({ ...PROGRAM_LICENCES, ...Object.fromEntries(fromNpm) }, folder.path)
  const texts = readdirSync(folder.path).map((name) => readFileSync(join(folder.path, name), 'utf8'))
  for (const words of ['Node.js contributors', 'Baz Castillo', 'The WebRTC project authors', 'dcsctp', 'Malinen']) {
    assert.ok(
      texts.some((text) => text.includes(words)),
      words,
    )
  }
})

test('fails if a notice is missing', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-licences-'))
  await assert.rejects(copyLicences({ libuv: join(folder.path, 'none') }, folder.path), /notice of libuv cannot/)
})
