// SPDX-License-Identifier: Apache-2.0
// `nestri`, installed into an empty folder as people install it: from the file that `npm run package` makes, and from a git
// URL. It plays a room, also without a network, and leaves nothing behind.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { promisify } from 'node:util'
import { spawnChild, waitFor } from '@nestri/runtime'

const ROOT = new URL('../../', import.meta.url).pathname
const MAX_BYTES = 5_000_000
const folder = mkdtempSync(join(tmpdir(), 'nestri-installed-'))
after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))

const call = promisify(execFile)
const long = process.env['NESTRI_TEST_LONG']
/** A person's shell has nothing of the npm that runs these tests, such as this clone's `ignore-scripts`. */
const inherited = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(npm_|NESTRI_TEST_|NODE_TEST_CONTEXT$)/.test(name)),
)

/** Installs a package and returns its command. */
async function install(name: string, from: string): Promise<string> {
  const prefix = join(folder, name)
  await call('npm', ['install', '--global', '--prefix', prefix, from], { env: inherited, timeout: 240_000 })
  return join(prefix, 'bin', 'nestri')
}

async function playAndRemove(nestri: string, home: string): Promise<void> {
  // The cache is that of this machine: its media worker takes minutes to build.
  const env = { ...inherited, XDG_DATA_HOME: home, XDG_RUNTIME_DIR: folder }
  const out: string[] = []
  await using room = spawnChild({
    name: 'nestri',
    command: nestri,
    args: ['start', '--port', '0', join(ROOT, 'examples/test-pattern.yaml')],
    env: env as Record<string, string>,
    onStdout: (line) => out.push(line),
  })
  const linkOf = (): string | undefined => {
    assert.equal(room.status, undefined, 'it ended')
    return /Play +(\S+)/.exec(out.join('\n'))?.[1]
  }
  const live = waitFor(linkOf, { what: 'a link', deadlineMs: 180_000 })
  const link = await live.catch((error: unknown) => assert.fail(`${String(error)}\n${room.stderrTail().join('\n')}`))
  assert.match(await (await fetch(link)).text(), /<title>Nestri/)
  await assert.rejects(call(nestri, ['uninstall', '--keep-cache'], { env }), /end it first/)
  room.signal('SIGINT')
  assert.equal((await room.exited).code, 0)
  const { stdout } = await call(nestri, ['uninstall', '--keep-cache'], { env })
  assert.match(stdout, /^Removed /)
  assert.deepEqual(readdirSync(home), [])
  await call('sh', ['-c', /npm uninstall .*/.exec(stdout)?.[0] ?? assert.fail(stdout)], { env: inherited })
  assert.deepEqual(readdirSync(dirname(nestri)), [])
}

test('from a package it plays a room and is removed without a trace', async () => {
  const made = await call('npm', ['run', 'package'], { cwd: ROOT, env: inherited, timeout: 240_000 })
  const file = join(ROOT, /npm install -g (\S+)/.exec(made.stdout)?.[1] ?? '')
  assert.ok(statSync(file).size < MAX_BYTES)
  const nestri = await install('package', file)
  assert.match((await call(nestri, ['--version'])).stdout, /^\d+\.\d+\.\d+\n$/)
  await assert.rejects(call(nestri, ['sart']), { code: 64 })
  await playAndRemove(nestri, mkdtempSync(join(folder, 'home-')))
})

test(
  'from a git URL it is the same',
  { skip: long === '1' ? false : 'runs with npm run verify:long' },
  async () => await playAndRemove(await install('git', `git+file://${ROOT}`), mkdtempSync(join(folder, 'home-'))),
)
