// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { askAll } from './socket.ts'
import { statusLines } from './status.ts'
import { Presence } from './presence.ts'
import { Screen } from '../terminal/screen.ts'

async function open() {
  await using stack = new AsyncDisposableStack()
  // Longer than a socket's path can be.
  const dataFolder = stack.use(mkdtempDisposableSync(join(tmpdir(), `nestri-${'x'.repeat(120)}`))).path
  const log: string[] = []
  const screen = new Screen({ write: (text) => log.push(text), colour: false, now: () => 0, clock: () => '' })
  const stop = new AbortController()
  const config = { dataFolder, env: {}, path: '' }
  const presence = stack.use(
    await Presence.open({ kind: 'library', isService: true, config, screen, signal: stop.signal }),
  )
  const status = async () => {
    const [reply] = await askAll(dataFolder, 'status')
    return reply && 'answer' in reply ? reply.answer : assert.fail(JSON.stringify(reply))
  }
  return Object.assign(stack.move(), { dataFolder, log, screen, stop, presence, status })
}

test('the status is ok only while the launcher serves and no condition fails', async () => {
  await using it = await open()
  const state = async () => await it.status().then((status) => [status.state, status.ok])
  assert.deepEqual(await state(), ['starting', false])
  assert.match(JSON.stringify(await askAll(it.dataFolder, 'links')), /still starting/)
  it.presence.ready({ addresses: () => [], sessions: () => [] })
  assert.deepEqual(await state(), ['running', true])
  it.presence.conditions.set('router', { ok: false, message: 'the router does not answer' })
  assert.deepEqual(await state(), ['running', false])
  assert.ok(statusLines(await it.status()).includes('! router       the router does not answer'))
  it.stop.abort()
  assert.deepEqual(await state(), ['stopping', false])
})

test('an outage and its end are logged once each', async () => {
  await using it = await open()
  for (const [at, ok] of [true, false, false, true, true].entries())
    it.presence.conditions.set('relay', { ok, message: `m${at}` })
  assert.deepEqual(it.log.join('').match(/m\d/g), ['m1', 'm3'])
})

test("a player's name cannot add a line or an escape sequence to the status", async () => {
  await using it = await open()
  it.presence.ready({
    addresses: () => [],
    sessions: () => [{ person: 'A\n! b\u001b[2J', game: 'Doom', state: 'playing' }],
  })
  assert.match(statusLines(await it.status()).at(-1) ?? '', /^ {2}playing +A ! b\P{Cc}*: Doom$/u)
})

test("a service keeps a room's links out of its log", async () => {
  await using it = await open()
  it.screen.links({ player: ['secret'], spectator: ['secret'], own: { title: 'Yours', links: ['secret'] }, notes: [] })
  assert.match(it.log.join(''), /nestri host-link/)
  assert.doesNotMatch(it.log.join(''), /secret/)
})

test('only the owner can reach the socket, and none is left by a dead or ended launcher', async () => {
  await using it = await open()
  const control = join(it.dataFolder, 'control')
  assert.equal(statSync(control).mode & 0o777, 0o700)
  writeFileSync(join(control, 'library-00.sock'), '')
  assert.equal((await askAll(it.dataFolder, 'status')).length, 1)
  await it.presence[Symbol.asyncDispose]()
  assert.deepEqual(readdirSync(control), [])
})
