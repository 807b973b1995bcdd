// SPDX-License-Identifier: Apache-2.0
// Testers' files through the portal's routes: who may add and read them, and what the limits drop.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import type { CommandBody, TestResult } from '@nestri/protocol/library'
import { waitFor } from '@nestri/runtime'
import * as fc from 'fast-check'
import { Site } from '../../test/site.ts'
import type { ResultStore } from '../backend.ts'
import { DAY_MS, MINUTE_MS } from '../core/facts.ts'
import { encodeRecords } from './records.ts'

const MIB = 2 ** 20
const sessionOf = (at: number): string => `portal-${at.toString(16).padStart(12, '0')}`
const FIRST = sessionOf(0)

/** Stands for the disk. */
class Store implements ResultStore {
  readonly contents = new Map<string, Buffer>()
  calls = 0
  gate: Promise<void> = Promise.resolve()

  put: ResultStore['put'] = async (session, content) => {
    await this.gate
    this.contents.set(session, await buffer(content()))
  }

  read: ResultStore['read'] = async ({ session, start, bytes }, use) => {
    const content = this.contents.get(session)
    if (content !== undefined) await use(Readable.from([content.subarray(start, start + bytes)]))
    return content !== undefined
  }

  retain: ResultStore['retain'] = async (sessions) => {
    this.calls++
    for (const session of this.contents.keys()) if (!sessions.includes(session)) this.contents.delete(session)
    return [...this.contents.keys()]
  }
}

/** A library with a record for each entry, the oldest first. Those with `bytes` have a dump of that size. */
async function openLibrary(entries: readonly { days?: number; bytes?: number }[] = [{}]) {
  const site = await Site.open()
  const [store, folder] = [new Store(), fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-uploads-'))]
  const records = entries.map(({ days = 0, bytes }, at) => {
    if (bytes !== undefined) store.contents.set(sessionOf(at), Buffer.alloc(0))
    const own = { session: sessionOf(at), startedUnixMs: site.world.nowMs - days * DAY_MS, tester: at + 1 }
    const common = { game: 'racer', build: '', link: 'a', linkName: '', handle: '', playedSeconds: 1, crashes: 0 }
    return { ...own, ...common, end: 'left' as const, ...(bytes && { files: [{ name: 'dump', bytes }] }) }
  })
  await site[Symbol.asyncDispose]()
  site.world.results.text = (await encodeRecords({ records, dropped: 0 })).text
  site.files = { resultStore: store, filesToken: async (session) => `token-of-${session}` }
  site.homeJobs = { ...site.homeJobs, transferFolder: folder.path }
  await site.restart()
  const all = async (): Promise<TestResult[]> => (await site.host.send('list-results', {})).results.toReversed()
  return {
    site,
    store,
    all,
    send: async (
      text: string,
      more: Partial<CommandBody<'add-result-files'> & { session: string; token: string }> = {},
    ): Promise<string> => {
      const { session = FIRST, token = `token-of-${session}` } = more
      const offer = { files: [{ name: 'a.log', bytes: text.length }], note: '', offset: 0, data: btoa(text) }
      return await site
        .client('192.0.2.1', { authorization: `Bearer ${session}.${token}` })
        .attempt('add-result-files', { ...offer, ...more })
    },
    get: async (name: string) =>
      await site.host.request('GET', `result-file?${new URLSearchParams({ session: FIRST, name }).toString()}`),
    idle: async () =>
      await waitFor(() => fs.readdirSync(folder.path).length === 0, {
        what: 'the uploads',
        everyMs: 2,
        deadlineMs: 5_000,
      }),
    /** Then lets the clock settle, and makes a change, at which the portal looks at the time. */
    pass: async (ms: number) => {
      for (const step of [ms, ...Array.from({ length: 70 }, () => 10_000)]) {
        site.world.nowMs += step
        await site.portal.maintain({ action: 'open-library' })
      }
      await site.host.send('add-test-token', { name: String(site.world.nowMs) })
      await setImmediate()
    },
    [Symbol.asyncDispose]: async () => {
      await site[Symbol.asyncDispose]()
      folder.remove()
    },
  }
}

test('lists a file only once it is stored, and serves it as a download after a restart', async () => {
  await using library = await openLibrary()
  const stored = Promise.withResolvers<void>()
  library.store.gate = stored.promise
  const files = [
    { name: '../../x.html', bytes: 8 },
    { name: 'empty', bytes: 0 },
  ]
  assert.equal(await library.send('<scr', { files }), 'ok')
  assert.equal(await library.send('ipt>', { files, offset: 4 }), 'ok')
  assert.equal((await library.all())[0]?.files, undefined)
  stored.resolve()
  await library.idle()
  await library.site.restart()
  const { body, headers } = await library.get('_._.._x.html')
  assert.deepEqual([body, headers['content-type']], ['<script>', 'application/octet-stream'])
  assert.equal((await library.get('empty')).outcome, 'ok')
  library.store.contents.clear()
  assert.equal((await library.get('empty')).outcome, 'ERR_NO_RESULT_FILE')
  assert.match((await library.all())[0]?.filesNote ?? '', /no longer stored/)
})

test("refuses another session's token, too much, and parts that do not fit, and notes a failure", async () => {
  await using library = await openLibrary([{}, {}])
  const { send, all } = library
  const many = Array.from({ length: 21 }, () => ({ name: 'a', bytes: 0 }))
  assert.equal(await send('a', { token: `token-of-${sessionOf(1)}` }), 'ERR_NOT_ALLOWED')
  assert.equal(await send('', { files: many }), 'ERR_MESSAGE_FORMAT')
  assert.equal(await send('a', { files: [{ name: 'a', bytes: 32 * MIB + 1 }] }), 'ERR_LIBRARY_STATE')
  assert.equal(await send('abc', { files: [{ name: 'a', bytes: 2 }] }), 'ERR_LIBRARY_STATE')
  assert.equal(await send('a', { offset: 1 }), 'ERR_LIBRARY_STATE')
  library.store.put = () => Promise.reject(new Error('their disk is too full'))
  await send('a', { session: sessionOf(1) })
  await library.pass(MINUTE_MS)
  await library.idle()
  assert.deepEqual(
    (await all()).map(({ files, filesNote }) => files ?? filesNote),
    ['The files did not arrive in time.', 'The files could not be stored: their disk is too full.'],
  )
})

test('drops the oldest files beyond 2 GiB, and all after 30 days, and otherwise leaves the store alone', async () => {
  await using library = await openLibrary([...Array.from({ length: 64 }, () => ({ days: 20, bytes: 32 * MIB })), {}])
  const { store, all } = library
  await library.pass(DAY_MS)
  assert.equal(store.calls, 0)
  await library.send('a', { session: sessionOf(64) })
  await library.idle()
  assert.match((await all())[0]?.filesNote ?? '', /all sessions together keep at most 2 GiB/)
  assert.deepEqual([store.contents.has(FIRST), store.contents.size], [false, 64])
  await library.pass(10 * DAY_MS)
  await waitFor(async () => (await all())[1]?.filesNote === 'The files were dropped after 30 days.', {
    what: 'a sweep',
    deadlineMs: 5_000,
  })
  assert.deepEqual([...store.contents.keys()], [sessionOf(64)])
})

test('any names become distinct ones that Linux and Windows keep in their folder, and each gets its own bytes', async () => {
  await using library = await openLibrary()
  const pieces = fc.constantFrom(
    '..',
    '/',
    '\\',
    '.',
    '-',
    'CON',
    'a',
    'A',
    'İ',
    '\0',
    '\u202e',
    '\ud800',
    '𝒜'.repeat(9),
  )
  const name = fc.array(pieces, { maxLength: 5 }).map((parts) => parts.join(''))
  const property = fc.asyncProperty(fc.array(name, { minLength: 1, maxLength: 20 }), async (names) => {
    const texts = names.map((_, at) => `<${at}>`)
    const files = names.map((one, at) => ({ name: one, bytes: texts[at]?.length ?? 0 }))
    assert.equal(await library.send(texts.join(''), { files }), 'ok')
    await library.idle()
    using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-names-'))
    for (const [at, file] of ((await library.all())[0]?.files ?? []).entries()) {
      assert.doesNotMatch(file.name, /[/\\:\p{C}]|^[.-]|\.$|^con(\.|$)/iu)
      fs.writeFileSync(join(folder.path, file.name.toLowerCase()), '', { flag: 'wx' })
      assert.equal((await library.get(file.name)).body, texts[at])
    }
    assert.equal(fs.readdirSync(folder.path).length, names.length)
  })
  await fc.assert(property, { seed: 111, numRuns: 60 })
})
