// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { spawnChild } from './child-process.ts'
import { lock, lockFile } from './lock.ts'
import type { LockOptions } from './lock.ts'

const folder = mkdtempSync(join(tmpdir(), 'nestri-lock-'))
after(() => rmSync(folder, { recursive: true }))
const env = { PATH: process.env['PATH'] ?? '' }
const file = join(folder, 'sub', 'lock')
const hint = 'Make its folder writable.'

for (const [what, take] of [
  ['a file', async (options: LockOptions) => await lockFile(file, { env, hint, ...options })],
  ['a name', async (options: LockOptions) => await lock(`test-${process.pid}`, options)],
] as const) {
  test(`a lock on ${what} is waited for until its holder ends, or the waiting is called off`, async () => {
    const first = await take({})
    const calledOff = new AbortController()
    const onWait = (): void => calledOff.abort(new Error('called off'))
    await assert.rejects(take({ onWait, signal: calledOff.signal }), /called off/)
    const waits = Promise.withResolvers<void>()
    let isFree = false
    const second = take({ onWait: waits.resolve }).then((held) => (assert.ok(isFree), held))
    await waits.promise
    isFree = true
    await first[Symbol.asyncDispose]()
    await (await second)[Symbol.asyncDispose]()
  })
}

test('a builder that is killed frees its lock', async () => {
  const program = `
    import { lockFile } from '${new URL('./lock.ts', import.meta.url).href}'
    await lockFile('${file}', { env: process.env, hint: '' })
    console.log('held')
    setInterval(() => {}, 1000)`
  const held = Promise.withResolvers<string>()
  const args = ['--input-type=module', '-e', program]
  await using holder = spawnChild({ name: 'holder', command: process.execPath, args, env, onStdout: held.resolve })
  assert.equal(await held.promise, 'held')
  holder.signal('SIGKILL')
  await using _lock = await lockFile(file, { env, hint, signal: AbortSignal.timeout(30_000) })
})

test('a lock file that cannot be made is named, with what to do', async () => {
  const nowhere = join(folder, 'nowhere')
  symlinkSync('/no/such/folder/lock', nowhere)
  const message = /^the lock \S+\/nowhere cannot be taken: .*no such file/
  await assert.rejects(lockFile(nowhere, { env, hint }), { code: 'ERR_LOCK', message, hint })
})

test('a lock on a file outlasts the death of every child of its holder', async () => {
  await using _lock = await lockFile(file, { env, hint })
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8')
  for (const pid of children.match(/\d+/g) ?? []) process.kill(-Number(pid), 'SIGKILL')
  assert.equal(spawnSync('flock', ['--timeout', '0.3', file, 'true']).status, 1)
})
