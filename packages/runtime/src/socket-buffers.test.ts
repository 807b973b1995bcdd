// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { socketBufferWarning } from './socket-buffers.ts'

test('buffers that the kernel grants need no warning', async () => {
  assert.equal(await socketBufferWarning(65_536), undefined)
})

test('buffers that the kernel limits get a warning with the sysctl', async () => {
  assert.match(
    (await socketBufferWarning(1_000_000_000)) ?? '',
    /to \d+ KiB, .* sysctl -w net\.core\.rmem_max=1000000000 net\.core\.wmem_max=1000000000$/,
  )
})
