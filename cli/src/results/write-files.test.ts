// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { inviteRequest } from '@nestri/portal/invites'
import type { InviteAnswer, InviteRequest } from '@nestri/portal/invites'
import type { TestResult } from '@nestri/protocol/library'
import * as v from 'valibot'
import { writeFiles } from './write-files.ts'

const [KEPT, LOST] = ['portal-00000000000a', 'portal-00000000000b']
const CONTENTS: Record<string, Buffer> = {
  'a.log': Buffer.from('#!/bin/sh'),
  'crash.dmp': randomBytes(9 * 2 ** 20),
  empty: Buffer.alloc(0),
}

function resultOf(session: string, names = Object.keys(CONTENTS)): TestResult {
  return { session, files: names.map((name) => ({ name, bytes: CONTENTS[name]?.length ?? 0 })) } as TestResult
}

async function ask(request: InviteRequest): Promise<InviteAnswer> {
  assert.ok(v.is(inviteRequest, request) && request.action === 'read-result-files')
  const data = request.parts.map(({ session, name, start, bytes }) =>
    session === KEPT ? { base64: CONTENTS[name]?.toString('base64', start, start + bytes) } : {},
  )
  return { note: '', data }
}

test('writes whole files that are not executable, fetches them once, and names a session whose files are gone', async () => {
  using output = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-results-'))
  assert.deepEqual(await writeFiles([resultOf(LOST), resultOf(KEPT)], output.path, ask), { count: 3, lost: [LOST] })
  assert.deepEqual(fs.readdirSync(output.path), [KEPT])
  for (const [name, content] of Object.entries(CONTENTS)) {
    const file = join(output.path, KEPT, 'files', name)
    assert.ok(fs.readFileSync(file).equals(content) && (fs.statSync(file).mode & 0o111) === 0)
  }
  await writeFiles([resultOf(KEPT)], output.path, () => assert.fail('it asks again'))
})

test('writes nothing by a name or a link that leads out of the folder', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-results-'))
  const output = join(folder.path, 'output')
  for (const result of [resultOf(KEPT, ['../../../x']), resultOf(KEPT, ['..']), resultOf('..')])
    await assert.rejects(writeFiles([result], output, ask), /invalid file name/)
  fs.mkdirSync(output)
  fs.symlinkSync(folder.path, join(output, KEPT))
  await assert.rejects(writeFiles([resultOf(KEPT)], output, ask), /is a link/)
  assert.deepEqual(fs.readdirSync(folder.path), ['output'])
})
