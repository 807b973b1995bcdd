// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { createLogger } from '@nestri/runtime'
import { startWindowManager } from '../src/runner/desktop/window-manager.ts'

test('a window manager that cannot start is reported with its own message, and not as ready', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-openbox-'))
  const env = { PATH: process.env['PATH'] ?? '', HOME: folder.path }
  await using manager = startWindowManager({ folder: folder.path, env, log: createLogger('test') })
  await assert.rejects(manager.ready, /did not start \(exit code 1\): .*Failed to open the display/)
})
