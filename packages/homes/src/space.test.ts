// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { requireSpaceToSave } from './space.ts'

const disk = (bavail: number, blocks = 100_000) => ({ bavail, blocks, bsize: 4_096 })

test('a home needs 4 MiB of free space', () => {
  assert.throws(() => requireSpaceToSave(disk(0)), { code: 'ERR_HOME_FULL' })
  assert.throws(() => requireSpaceToSave(disk(1_023)), /only 4092 KiB free/)
  assert.doesNotThrow(() => requireSpaceToSave(disk(1_024)))
})

test('a file system that reports no size is not full', () => {
  assert.doesNotThrow(() => requireSpaceToSave(disk(0, 0)))
})
