// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { appendFileSync, copyFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { AuditEntry } from '@nestri/protocol/library'
import { waitFor } from '@nestri/runtime'
import { OpenSessions } from './open-sessions.ts'

test('a session gets one record, whether the launcher stops or crashes', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-open-sessions-'))
  const [file, log, atCrash] = [join(folder.path, 'open'), join(folder.path, 'log'), join(folder.path, 'crash')]
  const audit = (entry: AuditEntry): void => appendFileSync(log, `${JSON.stringify(entry)}\n`)
  const logged = (): string[] => readFileSync(log, 'utf8').match(/portal-\w|crash|shutdown/g) ?? []
  const start = async (...ids: string[]): Promise<OpenSessions> => {
    const records = (result: string): AuditEntry[] => ids.map((session) => ({ session, result }) as AuditEntry)
    return await OpenSessions.open({ file, logs: [log, `${log}.1`], records, audit })
  }
  writeFileSync(file, 'damaged\nnull\n')
  const first = await start('portal-a', 'portal-b')
  first.note()
  await waitFor(() => readFileSync(file, 'utf8').includes('portal-b'), { what: 'the note', deadlineMs: 5_000 })
  copyFileSync(file, atCrash)
  await first[Symbol.asyncDispose]()
  await (await start())[Symbol.asyncDispose]()
  assert.deepEqual(logged(), ['portal-a', 'shutdown', 'portal-b', 'shutdown'])

  // One session ended just before the crash, and the first recovery crashed too.
  writeFileSync(log, '')
  writeFileSync(`${log}.1`, '{"session":"portal-a"}\n')
  for (let recovery = 0; recovery < 2; recovery++) {
    copyFileSync(atCrash, file)
    await (await start())[Symbol.asyncDispose]()
  }
  assert.deepEqual(logged(), ['portal-b', 'crash'])
})
