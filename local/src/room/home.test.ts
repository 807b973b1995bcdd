// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { untilAborted } from '@nestri/runtime'
import { borrowHome, openHome } from './home.ts'

test('a borrowed home goes to a waiting room without a message, and is then refused', { timeout: 60_000 }, async () => {
  using data = mkdtempDisposableSync(join(tmpdir(), 'nestri-home-'))
  const options = { name: 'ada', dataFolder: data.path, path: '/usr/bin:/bin', signal: new AbortController().signal }
  const messages: string[] = []
  await using borrowed = (await borrowHome(options)) ?? assert.fail('the home is free')
  assert.equal(borrowed.wanted.aborted, false)
  const opening = openHome({ ...options, room: 'doom', onWait: (message) => messages.push(message) })
  await untilAborted(borrowed.wanted)
  await borrowed[Symbol.asyncDispose]()
  await using _home = await opening
  assert.deepEqual([await borrowHome(options), messages], [undefined, []])
})
