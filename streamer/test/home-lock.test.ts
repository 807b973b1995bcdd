// SPDX-License-Identifier: Apache-2.0
// Two runners on one shared folder. Runners of other machines are played by claims of another scope, with a short lease.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { fromStreamerEnv, quoteCommand } from '@nestri/protocol'
import { createLogger, pause, spawnChild, untilAborted, waitFor } from '@nestri/runtime'
import { claimName, listClaims, lockHome, scopeOf } from '@nestri/homes'
import type { HomeLock, HomeLockOptions } from '@nestri/homes'
import { takeHome } from '../src/runner/home/room-home.ts'
import { TestRunner } from './support/test-runner.ts'

const PATH = process.env['PATH'] ?? ''
const parent = mkdtempSync(join(tmpdir(), 'nestri-home-lock-'))
after(() => rmSync(parent, { recursive: true }))

function newHome(): string {
  return mkdtempSync(join(parent, 'home-'))
}

/** A runner whose game notes its start, and takes a second to save. */
function play(room: string, home: string, env: Readonly<Record<string, string>> = {}): TestRunner {
  const script = `trap 'sleep 1; echo ${room} saved >>log; exit' TERM; echo ${room} started >>log; sleep 600 & wait`
  return new TestRunner({
    env: {
      AUDIO_CAPTURE_METHOD: 'none',
      NESTRI_ROOM: room,
      NESTRI_LAUNCH_CMD: quoteCommand(['sh', '-c', script]),
      NESTRI_HOME_LOCK: 'on',
      HOME: home,
      ...env,
    },
  })
}

function logOf(home: string): string[] {
  return existsSync(join(home, 'log')) ? readFileSync(join(home, 'log'), 'utf8').trim().split('\n') : []
}

async function untilStarted(runner: TestRunner, room: string, home: string): Promise<void> {
  await runner.until(`the game of ${room}`, () => logOf(home).includes(`${room} started`))
}

/** Takes the home as a runner on the machine `node` would. */
async function lockFrom(node: string, folder: string, options: Partial<HomeLockOptions> = {}): Promise<HomeLock> {
  return await lockHome({
    folder,
    claim: { room: 'doom', host: node, scope: node, mark: `lock-test-${node}` },
    waitMs: 20_000,
    onWait: () => undefined,
    path: PATH,
    signal: new AbortController().signal,
    lease: { renewMs: 50, giveUpMs: 1_500, expireMs: 2_000 },
    ...options,
  })
}

describe('runners on one shared folder', { concurrency: 3 }, () => {
  test('the second says who has the home, and starts only after the first game has saved', async () => {
    const home = newHome()
    await using first = play('first', home)
    await untilStarted(first, 'first', home)
    await using second = play('second', home)
    const { detail } = await second.until('its wait', () => second.statuses.find(({ state }) => state === 'waiting'))
    assert.match(detail, /is in use by room first on \S+; waiting up to 150 s/)
    await using impatient = play('impatient', home, { NESTRI_HOME_WAIT: '0' })
    assert.equal((await impatient.exited).code, 70)
    assert.match(impatient.stderr, /is in use by room first on \S+ \(ERR_HOME_IN_USE\)/)
    first.kill('SIGTERM')
    await untilStarted(second, 'second', home)
    assert.deepEqual(logOf(home), ['first started', 'first saved', 'second started'])
    second.kill('SIGTERM')
    await second.exited
    assert.deepEqual(readdirSync(home), ['.nestri-identity', 'log'])
  })

  test('one that was killed leaves the home free, and one that loses its lock kills its game unsaved', async () => {
    const home = newHome()
    await using first = play('first', home)
    await untilStarted(first, 'first', home)
    first.kill('SIGKILL')
    await using second = play('second', home)
    await untilStarted(second, 'second', home)
    for (const name of (await listClaims(home)).keys()) rmSync(join(home, name))
    assert.equal((await second.exited).code, 70)
    assert.match(second.stderr, /lock file was removed \(ERR_HOME_IN_USE\)/)
    assert.deepEqual(second.processes(), [])
    assert.deepEqual(logOf(home), ['first started', 'second started'])
  })

  test('a game that has outlived its runner keeps the home', async () => {
    const home = newHome()
    const scope = await scopeOf(home)
    const dead = { room: 'crashed', host: 'here', scope, mark: `lock-test-${process.pid}` }
    writeFileSync(join(home, claimName(dead)), '')
    const lines: string[] = []
    await using game = spawnChild({
      name: 'game',
      command: 'sh',
      args: ['-c', 'echo playing; read line'],
      env: { PATH, NESTRI_RUN_ID: `${dead.mark}-game` },
      onStdout: (line) => lines.push(line),
    })
    await waitFor(() => lines.length > 0, { what: 'the game', deadlineMs: 10_000 })
    await assert.rejects(lockFrom(scope, home, { waitMs: 0 }), { code: 'ERR_HOME_IN_USE' })
    await game.stop()
    await using _lock = await lockFrom(scope, home, { waitMs: 0 })
  })

  test('a runner on another machine keeps the home for longer than one lease', async () => {
    const home = newHome()
    await using held = await lockFrom('node-a', home)
    await assert.rejects(lockFrom('node-b', home, { waitMs: 3_000 }), { message: /in use by room doom on node-a$/ })
    assert.equal(held.lost.aborted, false)
  })

  test('a machine that has rebooted does not leave the home locked', async () => {
    const home = newHome()
    writeFileSync(join(home, claimName({ room: 'doom', host: 'node-a', scope: 'earlier-boot', mark: 'gone' })), '')
    const startMs = performance.now()
    await using _lock = await lockFrom('node-b', home)
    assert.ok(performance.now() - startMs >= 2_000, 'not before the lease is over')
    assert.equal(readdirSync(home).length, 1)
  })

  test('a runner that cannot renew gives up before the next one gets the home', async () => {
    const home = newHome()
    const lease = { renewMs: 60_000, giveUpMs: 1_500, expireMs: 2_000 }
    await using cutOff = await lockFrom('node-a', home, { lease })
    const next = lockFrom('node-b', home)
    assert.equal(await Promise.race([untilAborted(cutOff.lost).then(() => 'lost'), next]), 'lost')
    await using _lock = await next
    assert.match(String(cutOff.lost.reason), /could not renew its lock/)
  })

  test('of runners that come at the same moment, one at a time has the home', async () => {
    const home = newHome()
    let holders = 0
    const visit = async (node: string): Promise<number> => {
      await using _lock = await lockFrom(node, home)
      holders += 1
      await pause(100)
      return holders--
    }
    assert.deepEqual(await Promise.all(['a', 'b', 'c', 'd'].map(visit)), [1, 1, 1, 1])
  })

  test('by default a home is locked if it is a volume, and not if it is an ordinary folder', async (t) => {
    const [volume, ordinary] = [join(newHome(), 'a volume'), newHome()]
    mkdirSync(volume)
    if (spawnSync('mount', ['-t', 'tmpfs', 'none', volume]).status !== 0) return t.skip('needs root')
    t.after(() => spawnSync('umount', [volume]))
    const claimsIn = async (home: string): Promise<number> => {
      await using _lock = await takeHome({
        settings: fromStreamerEnv({}).settings,
        env: { HOME: home },
        mark: 'lock-test',
        path: PATH,
        signal: t.signal,
        onChange: () => undefined,
        log: createLogger('test'),
      })
      return (await listClaims(home)).size
    }
    assert.deepEqual([await claimsIn(volume), await claimsIn(ordinary)], [1, 0])
  })
})
