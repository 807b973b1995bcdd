// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { Supervised } from './supervised.ts'

test('a component whose log cannot be written is started, and started again when it ends', async () => {
  const end = new AbortController()
  const component = {
    name: 'short',
    command: 'true',
    args: [],
    env: { PATH: process.env['PATH'] ?? '' },
    // As on a full disk.
    log: '/dev/full',
    probe: async () => await Promise.resolve(false),
  }
  const supervised = new Supervised(component, { onChange: () => undefined, signal: end.signal })
  void supervised.start()
  await waitFor(() => supervised.status.restarts >= 2, { what: 'the second start', deadlineMs: 20_000 })
  assert.equal(supervised.status.lastEnd, 'exit code 0')
  end.abort()
})
