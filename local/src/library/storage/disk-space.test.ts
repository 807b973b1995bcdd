// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { test } from 'node:test'
import { explainFullDisk, spaceWarning } from './disk-space.ts'

test('warns below 4 GiB or a tenth of a small disk, until clearly more is free', () => {
  const say = (bavail: number, blocks: number, wasLow = false): string | undefined =>
    spaceWarning('/data', { bavail, blocks, bsize: 1024 * 1024 }, wasLow)?.message
  assert.equal(say(4_095, 500_000), 'The disk of /data has only 4095 MiB free.')
  assert.equal(say(110, 1_000, true), 'The disk of /data has only 110 MiB free.')
  assert.equal(say(0, 1_000), 'The disk of /data is full.')
  for (const message of [say(4_096, 500_000), say(110, 1_000), say(125, 1_000, true), say(0, 0)])
    assert.equal(message, undefined)
})

test('names the disk only for errors that a lack of space has caused', async () => {
  const full = await writeFile('/dev/full', 'x').catch((error: unknown) => error)
  assert.match(String(await explainFullDisk(full, ['/no/such/data'])), /The disk of \/no\/such\/data is full/)
  const other = new Error('the port is in use')
  assert.equal(await explainFullDisk(other, ['/']), other)
})
