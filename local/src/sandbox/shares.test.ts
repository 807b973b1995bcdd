// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { NESTRI_ROOM_DEFAULT_SPEC as SPEC } from '@nestri/protocol'
import { sessionSocket } from './sandbox.ts'
import { sharesOf } from './shares.ts'

const hostHome = mkdtempSync(join(tmpdir(), 'nestri-shares-'))
after(() => rmSync(hostHome, { recursive: true }))
for (const folder of ['games/kart', 'roms', '.ssh', 'data/homes/a'])
  mkdirSync(join(hostHome, folder), { recursive: true })
for (const file of ['games/kart/run', 'run']) writeFileSync(join(hostHome, file), '', { mode: 0o755 })
symlinkSync(join(hostHome, '.ssh'), join(hostHome, 'games/swapped'))
symlinkSync(hostHome, join(hostHome, 'roms/up'))

function shared(program: string, workingDirectory = '', folders: { path: string; readOnly: boolean }[] = []): string[] {
  const own = (path: string): string => path.replace('HOST', hostHome)
  const runner = { ...SPEC.runner, launchCommand: [own(program)], workingDirectory: own(workingDirectory) }
  const around = {
    hostHome,
    home: own('HOST/data/homes/a'),
    ours: [own('HOST/data')],
    system: ['/usr', '/bin'],
    path: '/usr/bin',
  }
  return sharesOf({ ...SPEC, runner, storage: { ...SPEC.storage, folders } }, around).map(
    ({ path, readOnly }) => `${path.replace(hostHome, 'HOST')}${readOnly ? '' : ' rw'}`,
  )
}

test("the game's folder is shared read-only, and a program in the home folder alone", () => {
  assert.deepEqual(shared('sh'), [])
  assert.deepEqual(shared('HOST/games/kart/run'), ['HOST/games/kart'])
  assert.deepEqual(shared('./kart/run', 'HOST/games'), ['HOST/games'])
  assert.deepEqual(shared('sh', 'HOST/roms'), ['HOST/roms'])
  assert.deepEqual(shared('./run', '~/kart'), [])
  assert.deepEqual(shared('HOST/run'), ['HOST/run'])
})

test('a link that a guest can change is never followed', () => {
  const folders = [
    { path: '~/games', readOnly: false },
    { path: '~/games/swapped', readOnly: true },
  ]
  assert.deepEqual(shared('sh', 'HOST/games/swapped', folders), ['HOST/games rw'])
})

test('the home folder, our own files and the session cannot be shared, by whatever path', () => {
  const refused = {
    '~/': /home folder/,
    '/': /home folder/,
    '~/roms/up': /home folder/,
    '~/data/homes': /keys/,
    '/dev': /devices/,
    '~/gone': /does not exist/,
  }
  for (const [path, reason] of Object.entries(refused))
    assert.throws(() => shared('sh', '', [{ path, readOnly: true }]), reason)
})

test("a desktop's abstract sockets are found, and not those with a path", () => {
  assert.equal(sessionSocket('0: 2 0 1 1 1 7 /tmp/.X11-unix/X0\n0: 2 0 1 1 1 8 @nestri-lock\n'), undefined)
  assert.equal(sessionSocket('0: 2 0 1 1 1 7 @/tmp/.X11-unix/X0\n'), '@/tmp/.X11-unix/X0')
})
