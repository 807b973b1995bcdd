// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { MAX_REMOVED_LINKS, MAX_ROOM_CHARS, MAX_TOKEN_CHARS } from '@nestri/protocol'
import type { AccessRecord, RunnerClaims } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { inSeconds, makeKeys, runnerClaims } from '@nestri/testing'
import { aFolder } from '../../test/support/mesh-node.ts'
import { AccessFile } from './access-file.ts'
import { AccessList } from './access-list.ts'
import {
  emptyRecord,
  mergeRecords,
  runnerRefusal,
  sessionEnd,
  viewerRefusal,
  withOperator,
  withRunner,
} from './access-record.ts'
import { Admission } from './admission.ts'
import { KeyFolder } from './key-folder.ts'

const log = createLogger('test', 'silent')
const EMPTY = emptyRecord('demo')
const SESSION = { room: 'demo', uid: 'uid-demo', generation: 1, epoch: 1, removedLinks: [] }
const LINK = 'AAAAAAAAAAA'
const runner = (change: Partial<RunnerClaims>): RunnerClaims => runnerClaims('demo', change)
const viewerCode = (record: AccessRecord, generation: number, link: string[] = []): string | undefined =>
  viewerRefusal(record, { generation, link })?.code

test('a renewed token raises the generation and never lowers it', () => {
  const record = withRunner(withRunner(EMPTY, runner({ generation: 5 })), runner({ generation: 7 }))
  assert.equal(record.generation, 7)
  assert.equal(withRunner(record, runner({ generation: 1 })).generation, 7)
})

test('refuses links of a lower generation, and admits those of the same or a higher one', () => {
  const record = withRunner(EMPTY, runner({ generation: 5 }))
  assert.deepEqual(
    [4, 5, 6].map((one) => viewerCode(record, one)),
    ['ERR_TOKEN_GENERATION', undefined, undefined],
  )
})

test('a room that was created again starts with its own generation and epoch', () => {
  const old = withRunner(EMPTY, runner({ generation: 5, epoch: 9 }))
  const again = runner({ uid: 'new', generation: 0, epoch: 1 })
  assert.equal(runnerRefusal(old, again), undefined)
  const record = withRunner(old, again)
  assert.deepEqual([record.uid, record.generation, record.epoch], ['new', 0, 1])
  assert.deepEqual([mergeRecords(old, record), mergeRecords(record, old)], [record, record], 'at other relays too')
})

test('refuses the runner token of a deleted room once the operator has named its successor', () => {
  const record = withOperator(EMPTY, SESSION, 200)
  const copy = runner({ uid: 'deleted', epoch: 50, generation: 9, iat: 100 })
  assert.equal(runnerRefusal(record, copy)?.code, 'ERR_ROOM_TAKEN')
  assert.equal(runnerRefusal(record, { ...copy, iat: 300 }), undefined, 'a token may be faster than the update')
  const fooled = mergeRecords(withRunner(EMPTY, copy), record)
  assert.equal(sessionEnd(fooled, copy)?.code, 'ERR_ROOM_TAKEN', 'a relay that had no record drops the copy')
})

test('a removed link is forgotten only when the generation passes it', () => {
  const record = withRunner(EMPTY, runner({ removed: [LINK] }))
  assert.equal(viewerCode(record, 1, [LINK, 'BBBBBBBBBBB']), 'ERR_TOKEN_REMOVED')
  assert.equal(withOperator(record, SESSION, 1).removedLinks.length, 1)
  assert.deepEqual(withOperator(record, { ...SESSION, generation: 2 }, 1).removedLinks, [])
})

test('an expired runner token reconnects to its own session, and to no other', async () => {
  await using folder = await aFolder()
  const keys = await makeKeys(folder.path)
  using read = await KeyFolder.open(folder.path, log)
  const list = new AccessList()
  const admit = async (change: Partial<RunnerClaims>): Promise<unknown> =>
    await new Admission(read, 'token', list).publisher(
      'demo',
      await keys.sign(runner({ exp: inSeconds(-60), ...change })),
    )
  await assert.rejects(admit({}), { code: 'ERR_TOKEN_EXPIRED' })
  await assert.rejects(admit({ renewable: true }), { code: 'ERR_TOKEN_STALE' })
  list.update('demo', (record) => withOperator(record, SESSION, 1))
  await admit({ renewable: true })
  await assert.rejects(admit({ renewable: true, epoch: 2 }), { code: 'ERR_TOKEN_STALE' })
})

test('a runner token with the longest name and list of removed links is within the limit', async () => {
  await using folder = await aFolder()
  const removed = Array.from({ length: MAX_REMOVED_LINKS }, () => LINK)
  const numbers = { epoch: 2 ** 31, generation: 2 ** 31, maxViewers: 10_000, seats: 16, iat: 2 ** 32, exp: 2 ** 32 }
  const claims = runnerClaims('r'.repeat(MAX_ROOM_CHARS), { uid: 'u'.repeat(36), removed, renewable: true, ...numbers })
  assert.ok((await (await makeKeys(folder.path)).sign(claims)).length <= MAX_TOKEN_CHARS)
})

test('a damaged access file is named and left as it is', async () => {
  await using folder = await aFolder()
  const file = join(folder.path, 'access.json')
  for (const text of ['', '{"version":1,"rooms":[{"room"', '{"version":2,"rooms":[]}']) {
    await writeFile(file, text)
    await assert.rejects(AccessFile.open(folder.path, log), { code: 'ERR_ACCESS_FILE', message: /access\.json/ })
    assert.equal(await readFile(file, 'utf8'), text)
  }
})

test('revocations work in memory if PERSIST_DIR cannot be written', async () => {
  await using file = await AccessFile.open('/dev/null/data', log)
  file.list.merge({ room: 'demo', generation: 2 })
  await file.flush()
  assert.equal(viewerCode(file.list.get('demo'), 1), 'ERR_TOKEN_GENERATION')
})
